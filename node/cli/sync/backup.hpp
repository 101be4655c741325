#pragma once
#include "node/cli/options.hpp"

namespace weir::cli {

std::vector<command> backup_commands();

} // namespace weir::cli
