#pragma once
// The router: finds providers, peers and names through the DHT, HTTP routers, IPNI and DNS, and announces to them.
// Every node has one. Without a swarm or HTTP routers it knows only stored IPNS records and DNSLink.
#include "messages/actors/caf.hpp"
#include "messages/types/cid.hpp"
#include "messages/types/ipns.hpp"

#include <chrono>
#include <string>
#include <vector>

namespace weir::routing {

/// A timeout that is long enough for any request to the router.
inline constexpr std::chrono::seconds request_timeout{180};

struct peer_route {
  std::string id;                     ///< base58
  std::vector<std::string> addresses; ///< without /p2p/ID. One that ends in /http or /https is a trustless gateway.
  std::string source;                 ///< "dht", or the URL of an HTTP router
};
using peer_routes = std::vector<peer_route>;

/// Finding none is not an error. The result can include this node, and its addresses are untrusted.
struct find_providers {
  weir::cid cid;
  std::size_t max = 20;
};
/// errc::not_found.
struct find_peer {
  std::string id;
};

/// Announces this node as a provider of `cid`, or publishes `record` if `cid` is empty.
/// errc::precondition if there is nowhere to announce it, errc::unreachable if no peer or router accepted it.
struct announce {
  weir::cid cid;
  ipns_record record;
};
struct announced {
  std::uint32_t peers = 0; ///< DHT peers and HTTP routers that accepted it
  bool is_partial = false; ///< the node uses the public DHT, and only others accepted it
};

inline error partial_announcement() {
  return fail(errc::unreachable, "No peer of the public DHT accepted the announcement, only other peers or routers.");
}

/// Returns the newest valid record of an IPNS name. errc::not_found, errc::invalid_argument. Without `use_cache` it
/// asks the network also for a name that this node signs, and fails with errc::unreachable if no source answers.
struct get_record {
  std::string name;
  bool use_cache = true;
};

/// `path` is "/ipns/NAME[/…]", "NAME[/…]" or "/ipfs/CID[/…]", where NAME is an IPNS name or a DNSLink domain.
/// errc::not_found, errc::invalid_argument, errc::too_large after 32 names.
struct resolve_path {
  std::string path;
  bool recursive = true; ///< continues until the path begins with /ipfs
  bool use_cache = true;
};
struct resolved_path {
  std::string path;
  std::uint32_t ttl_s = 0; ///< the shortest of the names that were resolved
};

using join_listener = caf::typed_actor<caf::reacts_to<atom::wake>>;
/// The listener gets atom::wake whenever an empty routing table of the DHT has been filled.
struct watch_joins {
  join_listener listener;
};

struct get_status {};
struct dht_figures {
  std::string name; ///< "public" or "local"
  std::uint64_t is_server = 0, table_size = 0, running_lookups = 0, record_bytes = 0;
  std::uint64_t lookups = 0, failed_lookups = 0, requests_served = 0;
};

struct router_status {
  std::string dht; ///< "off", "client" or "server": the role in the public DHT
  std::uint32_t public_peers = 0, local_peers = 0;
  std::vector<std::string> routers, indexers;
  std::string warning{}; ///< why peers of the public network cannot find the node, or empty
  std::vector<dht_figures> dhts{};
};

} // namespace weir::routing

CAF_BEGIN_TYPE_ID_BLOCK(weir_routing, WEIR_TYPE_IDS(42))
WEIR_OWN_MESSAGE(weir_routing, (weir::routing::find_providers))
WEIR_OWN_MESSAGE(weir_routing, (weir::routing::find_peer))
WEIR_OWN_MESSAGE(weir_routing, (weir::routing::peer_route))
WEIR_OWN_MESSAGE(weir_routing, (weir::routing::peer_routes))
WEIR_OWN_MESSAGE(weir_routing, (weir::routing::announce))
WEIR_OWN_MESSAGE(weir_routing, (weir::routing::announced))
WEIR_OWN_MESSAGE(weir_routing, (weir::routing::get_record))
WEIR_OWN_MESSAGE(weir_routing, (weir::ipns_record))
WEIR_OWN_MESSAGE(weir_routing, (weir::routing::resolve_path))
WEIR_OWN_MESSAGE(weir_routing, (weir::routing::resolved_path))
WEIR_OWN_MESSAGE(weir_routing, (weir::routing::watch_joins))
WEIR_OWN_MESSAGE(weir_routing, (weir::routing::get_status))
WEIR_OWN_MESSAGE(weir_routing, (weir::routing::router_status))
CAF_END_TYPE_ID_BLOCK(weir_routing)

namespace weir::routing {

/// Every request can fail with errc::overloaded.
using router_actor =
    caf::typed_actor<caf::replies_to<find_providers>::with<peer_routes>, caf::replies_to<find_peer>::with<peer_route>,
                     caf::replies_to<announce>::with<announced>, caf::replies_to<get_record>::with<ipns_record>,
                     caf::replies_to<resolve_path>::with<resolved_path>, caf::reacts_to<watch_joins>,
                     caf::replies_to<get_status>::with<router_status>>;

} // namespace weir::routing
