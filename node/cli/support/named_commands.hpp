#pragma once
// The commands that take NAME[@TIME][/PATH].
#include "node/cli/options.hpp"

namespace weir::cli {

std::vector<command> list_commands();
std::vector<command> download_commands();
std::vector<command> status_commands();
std::vector<command> catalog_commands();
std::vector<command> local_copy_commands();
std::vector<command> verify_commands();
std::vector<command> usage_commands();

} // namespace weir::cli
