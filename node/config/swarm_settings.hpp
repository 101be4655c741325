#pragma once
// Values of the IPFS network's settings. Each list is separated by commas, and the empty text clears it.
#include "node/config/options.hpp"

namespace weir {

/// TCP multiaddrs to listen on.
status into_listen_addresses(std::vector<std::string>& list, const std::string& text);
status into_multiaddrs(std::vector<std::string>& list, const std::string& text);
/// Multiaddrs that end in /p2p/ID, and "public".
status into_bootstrap_peers(std::vector<std::string>& list, const std::string& text);
status into_peer_ids(std::vector<std::string>& list, const std::string& text);
status into_gateway_urls(std::vector<std::string>& list, const std::string& text);
status into_number_between(std::uint64_t& value, const std::string& text, std::uint64_t min, std::uint64_t max);

std::map<std::string, std::string> swarm_settings_in_force(const node_options& options);

} // namespace weir
