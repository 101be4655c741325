#pragma once
// The services that keep routing records alive on the network: one for the public roots, and one for the stored IPNS
// records. Each announces an item when it is committed, and all items at its start, when the DHT is joined, and at an
// interval. After a failure that interval starts at a minute and doubles.
#include "actors/ipfs/routing/routing_parts.hpp"
#include "actors/support/service/service.hpp"

namespace weir::routing {

std::shared_ptr<service> make_root_announcer(const router_actor& router);
std::shared_ptr<service> make_name_announcer(const router_actor& router);

} // namespace weir::routing
