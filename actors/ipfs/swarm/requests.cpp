#include "actors/ipfs/swarm/requests.hpp"

namespace weir::ipfs {

void swarm_view::describe(schema::builder& f) {
  f.named("Swarm");
  f("enabled", enabled, "Whether the node runs with --swarm.");
  f("id", id, "The peer id.");
  f("addresses", addresses, "Multiaddrs that end in /p2p/ID.");
  f("share", share, "The blocks that every peer gets.").one_of("public all");
  f("peers", peers, "The number of connected peers.");
  f("blocksSent", blocks_sent, "Over bitswap, since the node started.");
  f("bytesSent", bytes_sent);
  f("blocksReceived", blocks_received);
  f("bytesReceived", bytes_received);
  f("reachability", reachability, "Whether peers on the internet can dial the node directly.")
      .one_of("unknown reachable unreachable");
  f("confirmedAddresses", confirmed_addresses, "Where peers have reached the node when it asked them to try.");
  f("observedAddresses", observed_addresses, "Where the node may be reached, judging by what connected peers see.");
  f("mappedAddresses", mapped_addresses, "What the router forwards to the node, with --port-mapping.");
  f("portMappingProblem", port_mapping_problem, "Why --port-mapping has yielded no public address.").omit_empty();
}

void swarm_peer_view::describe(schema::builder& f) {
  f.named("SwarmPeer");
  f("id", id);
  f("address", address, "The remote multiaddr of the newest connection.");
  f("direction", direction).one_of("inbound outbound");
  f("security", security);
  f("agent", agent);
  f("protocols", protocols);
  f("streams", streams);
  f("bytesSent", bytes_sent, "On the open connections.");
  f("bytesReceived", bytes_received);
  f("allowed", allowed, "Whether the peer gets private blocks.");
}

void swarm_sample::describe(schema::builder& f) {
  swarm_view::describe(f);
  f.named("SwarmSample");
  f("time", time);
  f("items", items);
}

void peering_entry::describe(schema::builder& f) {
  f.named("PeeringEntry");
  f("id", id);
  f("addresses", addresses);
  f("connected", connected);
  f("failures", failures, "Failed dials since the last connection.");
  f("problem", problem, "Why the last dial failed.");
}

void peering_view::describe(schema::builder& f) {
  f.named("Peering");
  f("running", running, "Whether the peers are dialed.");
  f("items", items);
}

} // namespace weir::ipfs
