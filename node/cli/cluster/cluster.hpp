#pragma once
#include "node/cli/context.hpp"

namespace weir::cli {

std::vector<command> membership_commands();

} // namespace weir::cli
