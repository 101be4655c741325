#pragma once
#include "node/cli/options.hpp"

namespace weir::cli {

std::vector<command> find_commands();

} // namespace weir::cli
