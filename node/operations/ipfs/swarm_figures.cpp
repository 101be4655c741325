#include "node/operations/ipfs/swarm_figures.hpp"

#include "node/operations/ipfs/ipfs_services.hpp"

namespace weir::api {

swarm_figures read_swarm_figures(const ipfs_services& node) {
  swarm_figures out;
  if (!node.host)
    return out;
  out.reachability = name_of_reachability(node.host->own_state().reachability);
  for (const auto& peer : node.host->peers()) {
    ++(peer.outbound ? out.outbound_peers : out.inbound_peers);
    out.connections += peer.connections;
    out.streams += peer.streams;
    out.buffered_bytes += peer.buffered_bytes;
  }
  const auto traffic = node.bitswap->stats();
  out.blocks_sent = traffic.blocks_sent;
  out.bytes_sent = traffic.bytes_sent;
  out.blocks_received = traffic.blocks_received;
  out.bytes_received = traffic.bytes_received;
  out.wants_ignored = traffic.wants_ignored;
  out.peers_dropped = traffic.peers_dropped;
  return out;
}

} // namespace weir::api
