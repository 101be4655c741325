#pragma once
// The settings that decide at which addresses peers look for the node, and how they can connect to it there.
#include "node/config/options.hpp"

namespace weir {

/// Returns `others` with these settings, which come before --bootstrap.
std::vector<setting> with_reachability_settings(std::span<const setting> others);
std::map<std::string, std::string> reachability_settings_in_force(const node_options& options);
/// errc::usage for a setting that would have no effect.
status check_reachability_settings(const node_options& options);

} // namespace weir
