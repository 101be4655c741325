#pragma once
// What actors and operations know of the cluster. The pointer to it is null on a node that is alone.
// Any thread may use it.
#include "actors/model/cluster/abilities.hpp"
#include "actors/model/cluster/tables.hpp"
#include "messages/actors/consensus.hpp"
#include "messages/types/cluster_settings.hpp"

#include <atomic>
#include <functional>
#include <memory>

namespace weir::cluster {

struct replication_context;

/// The local table whose key "self" holds the id of this member, for tools that have only the record store.
inline constexpr const char* member_table = "cluster";

inline constexpr const char* removed_member_text =
    "This node was removed from its cluster, and serves no more requests. Use a member, or join with a new folder.";

struct cluster_context {
  member_id self;
  cluster_settings settings;
  consensus_actor consensus;
  peer_rpc_actor peers;
  std::shared_ptr<replication_context> replication; ///< set when the actor tree starts
  /// Is called on any thread after `leading` has changed.
  std::function<void()> on_leading_changed = [] {};

  /// Since it started, this member has applied everything that the cluster had committed at some moment after that
  /// start. Until then a missing record proves nothing, and no bytes may be deleted. It never becomes false again.
  std::atomic<bool> caught_up{false};
  /// This member runs the leader-only actors. It is a hint: only the fence is safe.
  std::atomic<bool> leading{false};
  /// It was removed from its cluster, and is about to stop.
  std::atomic<bool> is_removed{false};
  /// No member or health record was written after this revision. The maximum means that this is unknown.
  std::atomic<std::uint64_t> members_changed{UINT64_MAX};
  /// The peer monitor replaces it. Null until the actor tree has started.
  std::atomic<std::shared_ptr<const ability_reports>> abilities{};
};

} // namespace weir::cluster
