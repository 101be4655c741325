#pragma once
// The subdomain gateway (https://specs.ipfs.tech/http-gateways/subdomain-gateway/). It gives each CID and each name an
// origin of its own: CID.ipfs.DOMAIN and NAME.ipns.DOMAIN.
#include "adapters/gateway/request.hpp"

#include <variant>

namespace weir::gateway {

/// std::monostate: the request is not for the subdomain gateway. A response is a redirect or an error.
using host_route = std::variant<std::monostate, site, http::response>;

/// Decides by Host, or by X-Forwarded-Host if Host is none of `domains` and none of their subdomains. /ipfs and /ipns
/// on a domain itself are redirected to a subdomain, unless the request has credentials, which would not follow it.
host_route route_by_host(const http::request& r, const std::vector<std::string>& domains);

/// Writes a domain as one label, which a wildcard certificate covers: "my-site.example" is "my--site-example".
std::string inline_domain(std::string_view domain);
std::string domain_of_label(std::string_view label);

} // namespace weir::gateway
