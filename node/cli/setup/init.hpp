#pragma once
// `weir init`: asks a few questions, creates the seed, and writes the default configuration file.
#include "node/cli/options.hpp"

namespace weir::cli {

std::vector<command> init_commands();

} // namespace weir::cli
