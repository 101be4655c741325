#pragma once
// The commands `recover`, `resume` and `store restore`.
#include "node/cli/context.hpp"

namespace weir::cli {

std::vector<command> recovery_commands();
command store_restore_command();

} // namespace weir::cli
