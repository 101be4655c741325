#pragma once
// Shows what a recovery has found.
#include "actors/recovery/rebuild/report.hpp"
#include "node/cli/context.hpp"

namespace weir::cli {

std::string recovery_json(const recovery::report& found);
/// Lists only the first items of each kind.
void print_recovery(context& c, const recovery::report& found);
/// One line with its id and its dates.
std::string history_text(const recovery::history_summary& history);

} // namespace weir::cli
