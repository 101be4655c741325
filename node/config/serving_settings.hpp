#pragma once
// The settings of what the node serves to IPFS clients: on the gateway, on Kubo's RPC, and to peers.
#include "node/config/options.hpp"

namespace weir {

/// Returns `others` with these settings, which come before those of the cluster.
std::vector<setting> with_serving_settings(std::span<const setting> others);
std::map<std::string, std::string> serving_settings_in_force(const node_options& options);
/// errc::usage for a setting that would have no effect.
status check_serving_settings(const node_options& options);

} // namespace weir
