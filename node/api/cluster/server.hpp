#pragma once
// ipfs-cluster's REST API and its IPFS proxy, with the access rules of Weir's API. docs/reference/cluster-pins.md lists
// the routes.
#include "adapters/http/exchange.hpp"
#include "node/operations/core/services.hpp"

namespace weir::api {

namespace kubo {
struct command_overrides;
}

/// The commands that the IPFS proxy serves in place of the node's own.
kubo::command_overrides ipfs_proxy_commands(const services& node);
http::handler cluster_api_handler(services& node, const access_rules& rules);
http::handler ipfs_proxy_handler(services& node, const access_rules& rules);

} // namespace weir::api
