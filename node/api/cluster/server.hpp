#pragma once
// ipfs-cluster's REST API and its IPFS proxy, with the access rules of Weir's API. docs/cluster-pins.md lists the
// routes.
#include "adapters/http/exchange.hpp"
#include "node/operations/core/services.hpp"

namespace weir::api {

http::handler cluster_api_handler(services& node, const access_rules& rules);
http::handler ipfs_proxy_handler(services& node, const access_rules& rules);

} // namespace weir::api
