#pragma once
// The commands for collections.
#include "node/cli/support/shared.hpp"

namespace weir::cli {

std::vector<command> collection_commands();
std::vector<command> collection_version_commands();
command sync_command();

/// Prints what the rules of a collection removed, or with --dry-run would remove.
void print_pruned(context& c, const json::value& outcome);

} // namespace weir::cli
