#pragma once
#include "node/cli/support/shared.hpp"

namespace weir::cli {

std::vector<command> routing_commands();

} // namespace weir::cli
