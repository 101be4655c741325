#pragma once
// The Pinning Service API under /pinning. Every request needs a bearer token, also on loopback.
#include "adapters/http/router.hpp"
#include "node/operations/core/services.hpp"

namespace weir::api::pinning {

void add_routes(http::router& routes, services& node);

} // namespace weir::api::pinning
