// Finding providers and peers, and announcing public roots.
#include "actors/ipfs/public_roots.hpp"
#include "node/operations/core/operation.hpp"
#include "node/operations/routing/routing_services.hpp"

namespace weir::api::routing_ops {

struct route_view : routing::peer_route {
  static route_view of(const routing::peer_route& route) { return {route}; }
  void describe(schema::builder& f) {
    f.named("PeerRoute");
    f("id", id);
    f("addresses", addresses);
    f("source", source, "dht, or the URL of the HTTP router that knew the peer.");
  }
};

struct status_view : routing::router_status {
  void describe(schema::builder& f) {
    f("dht", dht, "The node's role in the public DHT.").one_of("off client server");
    f("publicPeers", public_peers, "Peers in the routing table of the public DHT.");
    f("localPeers", local_peers, "Peers in the routing table of the DHT on private addresses.");
    f("routers", routers);
    f("ipni", indexers);
  }
};

status show(const context& c, const no_request&, const reply<status_view>& done) {
  const auto convert = [](const routing::router_status& s) { return status_view{s}; };
  return c.ask(done.from<routing::router_status>(convert), ask_time, c.node->routing->parts.router,
               routing::get_status{});
}

struct providers_request {
  weir::cid cid;
  std::uint32_t max = 20;
  void describe(schema::builder& f) {
    f("cid", cid, "The CID to look for.").required();
    f("max", max, "The number of providers to look for, 20 by default.").range(1, 100);
  }
};

status providers(const context& c, const providers_request& q, const reply<routing_list<route_view>>& done) {
  const auto convert = [](const routing::peer_routes& routes) {
    routing_list<route_view> found;
    std::ranges::transform(routes, std::back_inserter(found.items), route_view::of);
    return found;
  };
  return c.ask(done.from<routing::peer_routes>(convert), routing::request_timeout, c.node->routing->parts.router,
               routing::find_providers{q.cid, q.max});
}

struct peer_request {
  std::string id;
  void describe(schema::builder& f) { f("id", id, "A peer id.").required(); }
};

status peer(const context& c, const peer_request& q, const reply<route_view>& done) {
  return c.ask(done.from<routing::peer_route>(route_view::of), routing::request_timeout, c.node->routing->parts.router,
               routing::find_peer{q.id});
}

struct provide_request {
  weir::cid cid;
  void describe(schema::builder& f) { f("cid", cid, "A public root.").required(); }
};

struct provided_view : routing::announced {
  void describe(schema::builder& f) { f("peers", peers, "The DHT peers that accepted the announcement."); }
};

status provide(const context& c, const provide_request& q, const reply<provided_view>& done) {
  if (!c.node->routing->parts.announces_roots)
    return fail(errc::precondition, "This node has no DHT. Start it with --swarm, and without --dht off.");
  WEIR_TRY(const auto declarations, find_public_roots(*c.newest(), q.cid));
  if (declarations.empty())
    return fail(errc::precondition, "Only a public root can be announced. Add or pin it with --public.", q.cid.text());
  return c.ask(done.from<routing::announced>([](const routing::announced& sent) { return provided_view{sent}; }),
               routing::request_timeout, c.node->routing->parts.router, routing::announce{q.cid, {}});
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
