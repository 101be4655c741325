#pragma once
// The counters of the swarm and of bitswap, for metrics.
#include <cstdint>
#include <string_view>

namespace weir::api {

struct ipfs_services;

struct swarm_figures {
  std::string_view reachability = "unknown";
  std::uint64_t inbound_peers = 0, outbound_peers = 0, connections = 0, streams = 0, buffered_bytes = 0;
  std::uint64_t blocks_sent = 0, bytes_sent = 0, blocks_received = 0, bytes_received = 0;
  std::uint64_t wants_ignored = 0, peers_dropped = 0;
};

/// It waits for the host's thread, so call it on the pool.
swarm_figures read_swarm_figures(const ipfs_services& node);

} // namespace weir::api
