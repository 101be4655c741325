#pragma once
// The node's libp2p host as the services see it. Any thread may use it.
#include "actors/ipfs/swarm/requests.hpp"

namespace weir::ipfs {

struct peer_address {
  std::string id;
  std::vector<std::string> addresses; ///< without /p2p/ID
};

class swarm_host {
public:
  virtual ~swarm_host() = default;

  /// errc::precondition, which names --swarm, when the node has no host.
  virtual status require_swarm() const = 0;
  /// Checks that a fetch can use an origin. A user's must be public, unless the node runs with --private-origins.
  virtual status check_origin(const std::string& text, bool by_operator) const = 0;
  /// Reads a multiaddr that ends in /p2p/ID, or an id alone.
  virtual result<peer_address> parse_peer(const std::string& text) const = 0;
  virtual result<std::string> parse_peer_id(const std::string& text) const = 0;
  /// Calls `listener` once, on any thread, when a peer next connects or disconnects, or the host's addresses or
  /// reachability change. It replaces an earlier one.
  virtual void on_next_peer_event(std::function<void()> listener) = 0;

  // The rest waits for the host's thread, so call it on the pool. Only `sample` works without a host.

  /// Without `time` and `version`.
  virtual swarm_sample sample() = 0;
  /// Calls `done` on any thread.
  virtual void connect(const peer_address& peer, std::function<void(const status&)> done) = 0;
  /// Looks up the peers that a /dnsaddr/HOST lists. Calls `done` on any thread.
  virtual void list_peers(const std::string& dnsaddr, std::function<void(result<std::vector<peer_address>>)> done) = 0;
  /// Returns whether the peer was connected.
  virtual bool disconnect(const std::string& id) = 0;

  virtual std::vector<peering_entry> peering_entries() = 0;
  /// Adds the peer to the running peering list, or replaces its addresses.
  virtual void start_peering(const peer_address& peer) = 0;
  virtual void stop_peering(const std::string& id) = 0;
  virtual void set_peering_running(bool running) = 0;
};

} // namespace weir::ipfs
