#pragma once
#include "adapters/http/server.hpp"
#include "node/operations/core/services.hpp"

namespace weir::api {

/// In a cluster, `next` gets each request when this member has applied every write that was acknowledged before it
/// arrived. Clients of other systems' APIs expect that, and cannot name a revision. Without a majority the request is
/// served from what the member has.
http::handler with_cluster_sync(services& node, http::handler next);
/// The same for the requests that came through a proxy, which `with_cluster_sync` passes on at once. It goes in
/// front of every listener, before the token is looked up. Both refuse every request once this member was removed.
http::handler with_proxy_sync(services& node, http::handler next);

} // namespace weir::api
