#include "node/api/singularity/listeners.hpp"

#include "adapters/http/guard.hpp"
#include "node/api/core/routes.hpp"

#include <algorithm>

namespace weir::api {

namespace {

/// Serves the operations whose names begin with one of `prefixes`, and those that `--watch` needs.
http::router service_routes(services& node, std::initializer_list<std::string_view> prefixes) {
  http::router routes;
  for (const auto& op : all_operations()) {
    const bool common = op.verb == "GET" && (op.path == "/health" || op.path == "/node" || op.path == "/watch");
    if (op.listener == "api"
        && (common || std::ranges::any_of(prefixes, [&op](auto prefix) { return op.name.starts_with(prefix); })))
      routes.add(op.verb, std::string{op.prefix} + std::string{op.path},
                 [&node, &op](const http::exchange_ptr& x) { serve_operation(op, node, x); });
  }
  return routes;
}

http::handler service_handler(const services& node, const http::router& routes) {
  http::guard_rules rules;
  rules.any_host = node.rules.need_token;
  return http::guarded(std::move(rules), routes.handler());
}

} // namespace

http::router preparation_routes(services& node) {
  return service_routes(node, {"datasets.", "singularity.preparation.", "singularity.generation."});
}

http::router replication_routes(services& node) {
  return service_routes(node, {"replications.", "singularity.replication.", "singularity.deal.", "singularity.ranking.",
                               "deals.propose", "providers.lookup", "providers.sources", "providers.refresh"});
}

http::handler preparation_handler(services& node) {
  return service_handler(node, preparation_routes(node));
}

http::handler replication_handler(services& node) {
  return service_handler(node, replication_routes(node));
}

} // namespace weir::api
