#pragma once
// consensus: the Consensus component. In a cluster it also takes the place of the record_store actor.
//
// In:  commits and the requests of messages/actors/consensus.hpp; frames from the other members.
// Out: frames; jobs for the applier; changes of the leadership to its subscribers.
// Survives a restart: the replicated log. It waits for that log's disk, so it has a thread of its own.
#include "actors/cluster/consensus/applier.hpp"
#include "actors/cluster/consensus/replica.hpp"

namespace weir::cluster {

/// A member asks the others whether it may run: before it starts, and whenever one of them is silent. The request is
/// its session in decimal digits. The answer is empty, or one of the reasons to stop.
namespace member_check {
inline constexpr const char* method = "member.check";
inline constexpr std::string_view retired = "retired", duplicate = "duplicate", removed = "removed";
} // namespace member_check

struct consensus_parts {
  replica_options options; ///< the actor sets `send`, `apply` and `copy_journal`
  std::function<std::unique_ptr<replicated_log>()> make_log;
  std::chrono::milliseconds tick_interval{25};
  apply_report loaded;
  std::shared_ptr<records::record_store> records;
  std::shared_ptr<peer_transport> transport;
  applier_actor applier;
  caf::typed_actor<caf::reacts_to<fold_log>> compactor;

  /// May add to a transaction before it is proposed, or refuse it.
  std::function<status(transaction&)> before_commit;
  /// Gets the peers that may connect, and the members if this one has caught up, whenever either changes.
  std::function<void(const std::vector<member>& reachable, const std::vector<member>* members)> on_members;
  std::function<void()> on_caught_up;
  std::function<status()> delete_log;

  std::vector<member_id> retired; ///< the members that a recovery of this one has removed
  std::function<void(const member_id& silent)> check_membership;
  std::function<void()> on_removed; ///< is called with each check while this member is none any more
  std::function<void(const divergence&)> on_divergence;
  /// This member's records differ from the cluster's, and must be replaced with those of `source`.
  std::function<void(const member_id& source)> on_diverged;
};

/// `atom::start` opens the log.
using consensus_service = consensus_actor::extend_with<record_store_actor>::extend<
    caf::replies_to<atom::start>::with<nothing>, caf::reacts_to<peer_frame>, caf::reacts_to<apply_report>,
    caf::reacts_to<atom::flush>, caf::reacts_to<atom::wake>, caf::replies_to<peer_request>::with<peer_reply>,
    caf::replies_to<await_peers>::with<nothing>>;

consensus_service spawn_consensus(caf::actor_system& system, consensus_parts parts);

} // namespace weir::cluster
