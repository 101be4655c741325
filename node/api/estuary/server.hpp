#pragma once
// The Estuary V1 API and the Pinning Service API, at their original paths of the API listener.
#include "adapters/http/guard.hpp"
#include "adapters/http/router.hpp"
#include "node/operations/core/services.hpp"

namespace weir::api::estuary {

/// The routes of both APIs.
http::router served_routes(services& node);
/// Answers the paths of those APIs, and passes all others to `next`. `rules` are those of the listener.
http::handler handler(services& node, const http::guard_rules& rules, http::handler next);

} // namespace weir::api::estuary
