#pragma once
// fence: the record store as a leader-only actor sees it. Each transaction requires the leader record at the revision
// that this member committed, so a deposed leader's commits fail with errc::not_leader.
//
// While payments are paused it also refuses every transaction that intends a deal or a chain message. Both are
// committed before they leave the process, so nothing is paid.
#include "actors/support/committer.hpp"

#include <caf/actor_system.hpp>

namespace weir::cluster {

record_store_actor spawn_fence(caf::actor_system& system, const committer& unfenced, revision fence);

/// The store of a node that is alone, behind the same refusal of payments. A pause begins only while the node is
/// stopped, so without one this returns `store` itself.
record_store_actor guard_payments(caf::actor_system& system, const record_store_actor& store,
                                  const std::shared_ptr<records::record_store>& records);

} // namespace weir::cluster
