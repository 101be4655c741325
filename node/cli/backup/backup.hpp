#pragma once
#include "node/cli/context.hpp"

namespace weir::cli {

std::vector<command> backup_commands();

/// Names the saved patterns that --exclude or --ignore-file has replaced, if there are any.
void warn_of_dropped_excludes(context& c, const json::value& patterns);

} // namespace weir::cli
