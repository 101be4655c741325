// The libp2p host: its identity, its connections, and the peers that it keeps connected.
#include "node/operations/ipfs/swarm.hpp"

#include "node/operations/core/pages.hpp"
#include "node/operations/ipfs/ipfs_services.hpp"

namespace weir::api {

swarm_view swarm_view::of(const services& node) {
  const auto& ipfs = *node.ipfs;
  swarm_view view;
  view.share = node.options.share;
  if (!ipfs.host)
    return view;
  const auto traffic = ipfs.bitswap->stats();
  view.enabled = true;
  view.id = ipfs.host->info().id.text();
  view.addresses = ipfs.host->info().texts();
  view.peers = ipfs.host->peers().size();
  view.blocks_sent = traffic.blocks_sent;
  view.bytes_sent = traffic.bytes_sent;
  view.blocks_received = traffic.blocks_received;
  view.bytes_received = traffic.bytes_received;
  return view;
}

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
}

std::vector<swarm_peer_view> swarm_peer_view::list(const services& node) {
  std::vector<swarm_peer_view> views;
  if (node.ipfs->host)
    for (const auto& p : node.ipfs->host->peers())
      views.push_back({p.info.id.text(), p.remote.text(), p.outbound ? "outbound" : "inbound", p.security, p.agent,
                       p.protocols, p.streams, p.bytes_sent, p.bytes_received, node.ipfs->is_allowed(p.info.id)});
  return views;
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

namespace swarm_ops {

struct address_request {
  std::string address;
  void describe(schema::builder& f) { f("address", address, "A multiaddr that ends in /p2p/ID.").required(); }
};

struct peer_request {
  std::string id;
  void describe(schema::builder& f) { f("id", id, "A peer id, or a multiaddr that ends in one."); }
  result<libp2p::peer_id> parsed() const { return libp2p::peer_id::parse(id.substr(id.rfind('/') + 1)); }
};

result<swarm_view> identity(const context& c, const no_request&) {
  return swarm_view::of(*c.node);
}

result<page<swarm_peer_view>> peers(const context& c, const no_request&) {
  return page<swarm_peer_view>{swarm_peer_view::list(*c.node), {}, c.node->commits.records->head()};
}

status connect(const context& c, const address_request& q, const reply<swarm_peer_view>& done) {
  WEIR_CHECK(c.node->ipfs->require_swarm());
  WEIR_TRY(const auto peer, libp2p::peer_info::parse(q.address));
  auto find = [node = c.node, id = peer.id.text()](nothing) -> result<swarm_peer_view> {
    for (auto& connected : swarm_peer_view::list(*node))
      if (connected.id == id)
        return std::move(connected);
    return fail(errc::unreachable, "The peer closed the connection.", id);
  };
  c.node->ipfs->host->connect(peer, libp2p::address_scope::any,
                              reply_from_any_thread(c, done.from<nothing>(find), ask_time));
  return {};
}

result<nothing> disconnect(const context& c, const peer_request& q) {
  WEIR_CHECK(c.node->ipfs->require_swarm());
  WEIR_TRY(const auto peer, q.parsed());
  if (!c.node->ipfs->host->status_of(peer))
    return no_such("connected peer", q.id);
  c.node->ipfs->host->disconnect(peer);
  return nothing{};
}

struct peering_entry {
  std::string id;
  std::vector<std::string> addresses;
  bool connected = false;
  std::uint64_t failures = 0;
  std::string problem;
  void describe(schema::builder& f) {
    f.named("PeeringEntry");
    f("id", id);
    f("addresses", addresses);
    f("connected", connected);
    f("failures", failures, "Failed dials since the last connection.");
    f("problem", problem, "Why the last dial failed.");
  }
};

struct peering_view {
  bool running = false;
  std::vector<peering_entry> items;
  void describe(schema::builder& f) {
    f.named("Peering");
    f("running", running, "Whether the peers are dialed.");
    f("items", items);
  }
};

result<peering_view> list_peering(const context& c, const no_request&) {
  peering_view view;
  if (!c.node->ipfs->peering)
    return view;
  WEIR_TRY(view.running, c.node->ipfs->is_peering_running());
  for (const auto& entry : c.node->ipfs->peering->list())
    view.items.push_back({entry.info.id.text(), entry.info.texts(), entry.connected, entry.failures,
                          entry.last_error ? entry.last_error->message : ""});
  return view;
}

/// Applies a change, which syncs the disk, off the transport's thread. Replies with the list.
template <class Change>
status change_peering(const context& c, const reply<peering_view>& done, const Change& change) {
  return c.in_background(done, false, [c, change]() -> result<peering_view> {
    WEIR_CHECK(change(*c.node->ipfs));
    return list_peering(c, {});
  });
}

status add_peering(const context& c, const address_request& q, const reply<peering_view>& done) {
  WEIR_TRY(const auto peer, libp2p::peer_info::parse(q.address));
  return change_peering(c, done, [peer](ipfs_services& ipfs) { return ipfs.add_peering(peer); });
}

status remove_peering(const context& c, const peer_request& q, const reply<nothing>& done) {
  WEIR_TRY(const auto peer, q.parsed());
  return change_peering(c, done.with<peering_view>({}),
                        [peer](ipfs_services& ipfs) { return ipfs.remove_peering(peer); });
}

template <bool Running>
status run_peering(const context& c, const no_request&, const reply<peering_view>& done) {
  return change_peering(c, done, [](ipfs_services& ipfs) { return ipfs.set_peering_running(Running); });
}

operations table() {
  return {
      define<identity>("swarm.id", "GET /swarm", allow::admin, "Show the peer id, the addresses and the traffic."),
      define<peers>("swarm.peers", "GET /swarm/peers", allow::admin, "List the connected peers."),
      define<connect>("swarm.connect", "POST /swarm/peers", allow::admin, "Connect to a peer.").local(),
      define<disconnect>("swarm.disconnect", "DELETE /swarm/peers/{id}", allow::admin,
                         "Close the connections to a peer.")
          .local(),
      define<list_peering>("peering.list", "GET /peering", allow::admin, "List the peers that are kept connected."),
      define<add_peering>("peering.add", "POST /peering", allow::admin, "Keep a peer connected, also after a restart.")
          .local(),
      define<remove_peering>("peering.remove", "DELETE /peering/{id}", allow::admin,
                             "Stop keeping a peer connected. Its connection stays open.")
          .local(),
      define<run_peering<true>>("peering.start", "POST /peering/start", allow::admin,
                                "Resume dialing the peers of the peering list.")
          .local(),
      define<run_peering<false>>("peering.stop", "POST /peering/stop", allow::admin,
                                 "Stop dialing the peers of the peering list, and keep the list.")
          .local(),
  };
}

} // namespace swarm_ops

} // namespace weir::api
