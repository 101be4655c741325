#pragma once
// The entry of the command line. This folder is above all that have commands.
#include "node/cli/context.hpp"

namespace weir::cli {

/// Runs a whole command line (without the program's name); the exit status. It
/// is none of success when `out` could not be written, unless its reader left.
int run(std::vector<std::string> words, std::ostream& out, std::ostream& err);

} // namespace weir::cli
