#pragma once
// applier: runs the state machine on a thread of its own, so that a slow record store delays no heartbeat.
//
// In:  one job at a time from the consensus actor.
// Out: its report; what was committed, to the watch hub.
// Survives a restart: the position, which is in the record store.
//
// state_server: answers the two methods below with pages of this member's records and journal.
#include "actors/cluster/consensus/internal_messages.hpp"

#include <caf/actor_system.hpp>

namespace weir::cluster {

inline constexpr const char* state_copy_method = "state.copy";
/// Takes a `revision_hash`. A member without a hash uses the method above.
inline constexpr const char* journal_continue_method = "state.continue";

struct applier_parts {
  std::shared_ptr<records::record_store> records;
  std::shared_ptr<state_machine> machine;
  watch_hub_actor hub;
  peer_rpc_actor peers;
  /// Sees every transaction before its author is answered.
  std::function<void(const committed&)> on_applied;
  /// The other members have compacted revisions that this one lacks.
  std::function<void()> on_too_far_behind;
};

using applier_actor =
    caf::typed_actor<caf::replies_to<apply_job>::with<apply_report>, caf::replies_to<copy_job>::with<apply_report>>;

applier_actor spawn_applier(caf::actor_system& system, applier_parts parts);
peer_handler spawn_state_server(caf::actor_system& system, std::shared_ptr<records::record_store> records);

} // namespace weir::cluster
