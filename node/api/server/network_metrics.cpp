#include "node/api/server/network_metrics.hpp"

#include "node/operations/ipfs/ipfs_services.hpp"
#include "node/operations/routing/routing_services.hpp"

namespace weir::api {

task<network_metrics> read_network_metrics(context c) {
  constexpr std::chrono::seconds router_timeout{2};
  network_metrics out;
  if (!c.node->ipfs || !c.node->ipfs->host || !c.node->routing)
    co_return out;
  const auto read_swarm = [ipfs = c.node->ipfs]() -> result<swarm_figures> { return read_swarm_figures(*ipfs); };
  WEIR_AWAIT_RESULT(const auto swarm, c.run_blocking(pool_lane::file, read_swarm));
  WEIR_AWAIT_RESULT(const auto router, c.ask(router_timeout, c.node->routing->parts.router, routing::get_status{}));
  out.swarm = swarm.value_or({});
  out.dhts = router.value_or({}).dhts;
  co_return out;
}

} // namespace weir::api
