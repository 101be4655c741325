#pragma once
// The IPFS path, trustless, DNSLink and subdomain gateway (https://specs.ipfs.tech/http-gateways/): authorization, CORS
// and routes.
//
// A browser adds cookies by itself, and on loopback a request needs no credentials at all. A page of another origin
// must not use either, so its requests are refused unless they carry a token or name a public root.
// Anyone can point a domain at this machine, so a website is served only if it is public, whoever asks.
#include "adapters/gateway/backend.hpp"
#include "adapters/http/router.hpp"

namespace weir::gateway {

inline constexpr std::size_t default_max_transfers = 512;

/// Responds to a request for the subdomain gateway, whatever its path is. Returns false for any other request.
using subdomain_handler = std::function<bool(const http::exchange_ptr&)>;

/// Adds GET and HEAD of /ipfs, of /ipns if the backend resolves names, and of websites if it serves them. Returns the
/// handler for `guarded`, which is null if the backend has no domains.
subdomain_handler add_routes(http::router& routes, backend node, std::size_t max_transfers = default_max_transfers);

/// Wraps the listener's handler. Checks Host against DNS rebinding unless `any_host` is set, answers CORS preflights,
/// and keeps other origins away from every route but those of `add_routes`, which check for themselves.
/// With `websites`, requests for websites pass too. With `subdomains`, a client may use the listener as its HTTP proxy,
/// and /ipfs and /ipns pass with any Host, so the backend's `authenticate` must check Host where it needs no token.
http::handler guarded(bool any_host, http::handler routes, bool websites = false, subdomain_handler subdomains = {});

} // namespace weir::gateway
