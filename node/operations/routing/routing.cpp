// Finding providers and peers, and announcing public roots.
#include "actors/ipfs/routing/announcer.hpp"
#include "actors/store/holdings/unpinned.hpp"
#include "node/operations/ipfs/ipfs_services.hpp"
#include "node/operations/routing/requests.hpp"
#include "node/operations/routing/routing_services.hpp"

namespace weir::api::routing_ops {

struct status_view : routing::router_status {
  routing::announcer_status roots{};
  void describe(schema::builder& f) {
    f("dht", dht, "The node's role in the public DHT.").one_of("off client server");
    f("publicPeers", public_peers, "Peers in the routing table of the public DHT.");
    f("localPeers", local_peers, "Peers in the routing table of the DHT on private addresses.");
    f("routers", routers);
    f("ipni", indexers);
    f("rootsWaiting", roots.waiting, "Public roots that are due to be announced.");
    f("rootsFailed", roots.failed, "Public roots whose announcement failed and will be retried, up to 4096.");
    f("lastSweep", roots.last_sweep, "When the last complete pass over the public roots began.").omit_empty();
    f("lastError", roots.last_error, "Why the last of those announcements failed.").omit_empty();
    f("warning", warning, "Why peers of the public network cannot find this node.").omit_empty();
  }
};

task<status_view> show(const context& c, const no_request&) {
  WEIR_AWAIT(const auto current, c.node->routing->ask(c, routing::get_status{}));
  status_view view{current};
  if (c.node->routing->parts.announces_roots) {
    WEIR_AWAIT_RESULT(const auto roots, c.ask(routing::get_root_announcer_status{})); // It may not have started yet.
    view.roots = roots.value_or({});
  }
  co_return view;
}

task<routing::routing_list<route_view>> providers(const context& c, const providers_request& q) {
  WEIR_AWAIT(const auto routes, c.node->routing->ask(c, routing::find_providers{q.cid, q.max}));
  routing::routing_list<route_view> found;
  std::ranges::transform(routes, std::back_inserter(found.items), as_view<route_view>{});
  co_return found;
}

task<route_view> peer(const context& c, const peer_request& q) {
  return c.node->routing->ask(c, routing::find_peer{q.id}).map(as_view<route_view>{});
}

task<provided_view> announce_root(const context& c, cid root) {
  const routing::announce request{std::move(root), {}};
  WEIR_AWAIT(const auto sent, c.node->routing->ask(c, request));
  if (sent.is_partial)
    co_return routing::partial_announcement();
  co_return provided_view{sent};
}

task<provided_view> provide(const context& c, const provide_request& q) {
  if (!c.node->routing->parts.announces_roots)
    return fail(errc::precondition, "This node has no DHT. Start it with --swarm, and without --dht off.");
  if (!c.node->ipfs->published->contains(q.cid) && !is_public_unpinned(*c.node->commits.records, q.cid).value_or(false))
    return fail(errc::precondition, "Only a public block can be announced. Add or pin it with --public.", q.cid.text());
  if (c.node->ipfs->denied.contains(q.cid))
    return fail(errc::precondition, "The CID is on the denylist.", q.cid.text());
  return announce_root(c, q.cid);
}

operations table() {
  return {
      define<show>("routing.status", "GET /routing", allow::admin, "Show the state of the DHT and the HTTP routers."),
      define<providers>("routing.providers", "GET /routing/providers/{cid}", allow::admin,
                        "Find the providers of a CID."),
      define<provide>(
          "routing.provide", "POST /routing/providers/{cid}", allow::admin, "Announce a public root at once.",
          {.description = "The node also does this by itself, when a root becomes public and every 22 hours."})
          .local(),
      define<peer>("routing.peer", "GET /routing/peers/{id}", allow::admin, "Find the addresses of a peer."),
  };
}

} // namespace weir::api::routing_ops
