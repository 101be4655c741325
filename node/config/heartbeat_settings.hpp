#pragma once
// The settings of the heartbeat and the alerts. Their URLs are secrets, so no error and no listing contains them.
#include "node/config/options.hpp"

namespace weir {

/// Returns `others` with these settings, which come before --log-level.
std::vector<setting> with_heartbeat_settings(std::span<const setting> others);
std::map<std::string, std::string> heartbeat_settings_in_force(const node_options& options);

} // namespace weir
