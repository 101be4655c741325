#pragma once
// peer_rpc: calls methods on other members, and passes their calls to the registered handlers after checking the
// method's policy. Survives a restart: nothing; handlers register at each start.
#include "actors/cluster/consensus/internal_messages.hpp"

#include <caf/actor_system.hpp>

namespace weir::cluster {

using peer_rpc_service = peer_rpc_actor::extend<caf::reacts_to<leadership>, caf::reacts_to<call_outcome>,
                                                caf::reacts_to<peer_transport::incoming_call>>;

peer_rpc_service spawn_peer_rpc(caf::actor_system& system, member_id self, std::shared_ptr<peer_transport> transport);

} // namespace weir::cluster
