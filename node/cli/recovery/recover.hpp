#pragma once
// The commands `recover` and `resume`.
#include "node/cli/context.hpp"

namespace weir::cli {

std::vector<command> recovery_commands();

} // namespace weir::cli
