#pragma once
// The `swarm` service owns this member's connections and its peering list, and answers the requests of requests.hpp.
// The list and whether it runs are in local tables. A change is stored before it takes effect, and `start` applies
// them.
//
// Watchers share one sample, which is taken when a peer connects or disconnects. Traffic counters have no events, so
// it is also taken once a second while there are both watchers and peers.
#include "actors/ipfs/swarm/swarm_host.hpp"
#include "actors/support/service/service.hpp"

namespace weir::ipfs {

std::shared_ptr<service> make_swarm_service(std::shared_ptr<swarm_host> host);

} // namespace weir::ipfs
