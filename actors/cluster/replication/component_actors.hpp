#pragma once
// Starts the replication actors of one member.
#include "actors/model/replicas/components.hpp"
#include "messages/actors/chain.hpp"

namespace weir::cluster {

/// Follows the shared records, and fetches, checks and releases this member's copies. See tracker_state.hpp.
pin_tracker_actor spawn_pin_tracker(caf::actor_system& system, domain d);
/// Exchanges heartbeats and metrics with every member, and decides which members are responsive.
peer_monitor_actor spawn_peer_monitor(caf::actor_system& system, domain d, chain_actor chain);
pin_allocator_actor spawn_pin_allocator(caf::actor_system& system);
ipfs_connector_actor spawn_ipfs_connector(caf::actor_system& system, domain d);
/// `name` is one of `metrics::informed`.
informer_actor spawn_informer(caf::actor_system& system, domain d, std::string name);

std::shared_ptr<ipfs_backend> make_own_store(const domain& d, std::shared_ptr<block_ledger> ledger,
                                             std::shared_ptr<dag_fetcher> network);

} // namespace weir::cluster
