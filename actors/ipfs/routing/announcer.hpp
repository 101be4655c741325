#pragma once
// The services that keep routing records alive on the network: one for the public roots with their files and folders,
// and one for the stored IPNS records. Each announces an item when it is committed, and sweeps over all items at its
// start, when the DHT is joined, and at an interval. Items that failed are retried after a minute, and then at doubling
// intervals.
//
// A sweep goes through the roots in the order of their DHT positions, so that neighbours share a lookup. It starts
// where the last one stopped, also after a restart, and wraps around.
#include "actors/ipfs/routing/routing_parts.hpp"
#include "actors/support/service/service.hpp"
#include "actors/support/service/service_id.hpp"

namespace weir::service_ids {
inline constexpr service_id root_announcer{"root_announcer"};
inline constexpr service_id name_announcer{"name_announcer", actor_placement::leader_only};
} // namespace weir::service_ids

namespace weir {
class block_store;
}

namespace weir::routing {

struct announcer_status {
  std::uint64_t waiting = 0;         ///< new items, and those that the current sweep has not reached
  std::uint64_t failed = 0;          ///< items that wait for a retry
  std::optional<unix_ms> last_sweep; ///< when the last complete one began, since the start
  std::string last_error;            ///< empty once nothing waits for a retry
};

struct get_root_announcer_status {
  static constexpr auto service = service_ids::root_announcer;
  using response = announcer_status;
};

std::shared_ptr<service> make_root_announcer(const routing_parts& parts, std::shared_ptr<block_store> blocks);
std::shared_ptr<service> make_name_announcer(const router_actor& router);

} // namespace weir::routing
