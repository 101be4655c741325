#pragma once
// Routing over HTTP: Delegated Routing V1 (https://specs.ipfs.tech/routing/http-routing-v1/) and the query API of an
// IPNI indexer (https://github.com/ipni/specs), which knows providers only.
// Providers are read as they arrive. A router that answers 429 is not asked again until its Retry-After has passed.
#include "adapters/http/client.hpp"
#include "adapters/routing/source.hpp"

namespace weir::routing {

enum class http_api : std::uint8_t { delegated, indexer };

/// `client` outlives the source.
std::unique_ptr<source> make_http_source(http::client& client, std::string url, http_api api);

inline constexpr std::size_t max_routes = 100;

/// Reads the peers in a JSON response of either API. Skips invalid entries and addresses, and providers that offer
/// neither bitswap nor HTTP. errc::protocol.
result<peer_routes> parse_routes(std::string_view response, const std::string& url);

/// Reads one line of a streamed response of either API. Returns no route for a line that `parse_routes` would skip.
peer_routes parse_route_line(std::string_view line, const std::string& url);

/// Whether the URL's host is localhost or an IP address that is not public. A domain counts as public.
bool is_private_url(const std::string& url);

/// Adds a peer, or its further addresses, unless `max` peers are listed.
void merge_route(peer_routes& into, const peer_route& route, std::size_t max);

} // namespace weir::routing
