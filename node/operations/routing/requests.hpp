#pragma once
// The requests that find providers and peers, and announce a public block.
#include "actors/ipfs/routing/name_requests.hpp"

namespace weir::api::routing_ops {

struct route_view : routing::peer_route {
  void describe(schema::builder& f) {
    f.named("PeerRoute");
    f("id", id);
    f("addresses", addresses);
    f("source", source, "dht, or the URL of the HTTP router that knew the peer.");
  }
};

struct providers_request {
  using response = routing::routing_list<route_view>;
  static constexpr std::uint32_t max_providers = 100;
  weir::cid cid;
  std::uint32_t max = 20;
  void describe(schema::builder& f) {
    f("cid", cid, "The CID to look for.").required();
    f("max", max, "The number of providers to look for, 20 by default.").range(1, max_providers);
  }
};

struct peer_request {
  using response = route_view;
  std::string id;
  void describe(schema::builder& f) { f("id", id, "A peer id.").required(); }
};

struct provided_view : routing::announced {
  void describe(schema::builder& f) { f("peers", peers, "The DHT peers that accepted the announcement."); }
};

struct provide_request {
  using response = provided_view;
  weir::cid cid;
  void describe(schema::builder& f) { f("cid", cid, "A public root.").required(); }
};

} // namespace weir::api::routing_ops
