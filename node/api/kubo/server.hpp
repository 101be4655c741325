#pragma once
// Kubo's RPC under /api/v0, with the access rules of Weir's API. docs/reference/ipfs-tools.md lists the commands.
#include "adapters/http/exchange.hpp"
#include "node/operations/core/services.hpp"

namespace weir::api {

namespace kubo {
struct command_overrides;
}

http::handler kubo_handler(services& node, const access_rules& rules);
http::handler kubo_handler(services& node, const access_rules& rules, kubo::command_overrides overrides);

} // namespace weir::api
