#pragma once
// `weir init`: asks a few questions, creates the seed, writes the configuration file, and starts the service.
#include "node/cli/options.hpp"

namespace weir::cli {

std::vector<command> init_commands();

} // namespace weir::cli
