#include "node/api/cluster/sync.hpp"

#include "actors/cluster/objects/components.hpp"
#include "node/operations/core/forwarding.hpp"

namespace weir::api {

http::handler with_cluster_sync(services& node, http::handler next) {
  if (!node.cluster || !node.cluster->replication)
    return next;
  return [&node, next = std::make_shared<http::handler>(std::move(next))](const http::exchange_ptr& x) {
    if (components_of(*node.cluster).reports()->size() < 2 || !hears_majority(*node.cluster))
      return (*next)(x);
    await_revision({{}, &node, node.self}, revision{UINT64_MAX}).then([next, x](const result<nothing>&) {
      if (x->open())
        (*next)(x);
    });
  };
}

} // namespace weir::api
