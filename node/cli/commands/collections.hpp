#pragma once
// The commands for collections.
#include "node/cli/options.hpp"

namespace weir::cli {

std::vector<command> collection_commands();
std::vector<command> collection_version_commands();
command sync_command();

} // namespace weir::cli
