#include "node/api/cluster/sync.hpp"

#include "actors/model/replicas/components.hpp"
#include "adapters/http/guard.hpp"
#include "node/api/core/http_call.hpp"
#include "node/operations/core/forwarding.hpp"

namespace weir::api {

namespace {

http::handler sync_requests(services& node, bool from_proxy, http::handler next) {
  if (!node.cluster || !node.cluster->replication)
    return next;
  return [&node, from_proxy, next = std::make_shared<http::handler>(std::move(next))](const http::exchange_ptr& x) {
    if (node.cluster->is_removed)
      return x->respond(http::response::problem(fail(errc::shutting_down, cluster::removed_member_text)));
    const bool is_proxied = is_balanced(x->request()) || http::came_through_proxy(x->request());
    if (is_proxied != from_proxy || components_of(*node.cluster).reports()->size() < 2
        || !hears_majority(*node.cluster))
      return (*next)(x);
    await_revision({{}, &node, node.self}, revision{UINT64_MAX}).then([next, x](const result<nothing>&) {
      if (x->open())
        (*next)(x);
    });
  };
}

} // namespace

http::handler with_cluster_sync(services& node, http::handler next) {
  return sync_requests(node, false, std::move(next));
}

http::handler with_proxy_sync(services& node, http::handler next) {
  return sync_requests(node, true, std::move(next));
}

} // namespace weir::api
