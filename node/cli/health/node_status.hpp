#pragma once
// `weir status` without a name, and the commands that mute a condition.
#include "node/cli/context.hpp"

namespace weir::cli {

/// With --check the exit status is 1 while a condition is serious.
result<int> show_node_status(context& c);

/// Prints the checks of `GET /catalog`, each after `label`.
void print_recovery_state(context& c, const json::value& catalog, const std::string& label);

std::vector<command> mute_commands();

} // namespace weir::cli
