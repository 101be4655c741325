#pragma once
// What the gateway's clients may read. HTTP thread only.
#include "adapters/gateway/backend.hpp"
#include "node/operations/core/services.hpp"

namespace weir::api {

/// Sets `authenticate` and `is_denied`, and the hooks for public data if the listener serves it to everyone.
void add_access_hooks(gateway::backend& backend, services& node, const access_rules& rules);

} // namespace weir::api
