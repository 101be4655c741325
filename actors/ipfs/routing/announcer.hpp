#pragma once
// Keeps routing records alive on the network. One announcer handles the public roots, and one the stored IPNS records.
// It announces an item when it is committed, and all items at its start, when the DHT is joined, and at an interval.
// After a failure that interval starts at a minute and doubles.
//
// In:  the journal; atom::wake from the router.
// Out: `announce` to the router, 8 at a time.
// Nothing survives a restart.
#include "actors/ipfs/routing/routing_parts.hpp"
#include "actors/support/subscription.hpp"

namespace weir::routing {

using announcer_actor = caf::typed_actor<follows_log, caf::reacts_to<atom::wake>>;

announcer_actor spawn_root_announcer(caf::actor_system& system, const domain& d, const router_actor& router);
announcer_actor spawn_name_announcer(caf::actor_system& system, const domain& d, const router_actor& router);

} // namespace weir::routing
