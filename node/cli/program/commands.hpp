#pragma once

#include "node/cli/options.hpp"

namespace weir::cli {

/// Builds the groups of commands in order, and stops after the group that has the command that `words` begin with.
/// Returns all commands if there is no such group. Building them all would be a fifth of a short command's time.
std::vector<command> commands_for(std::span<const std::string> words);

} // namespace weir::cli
