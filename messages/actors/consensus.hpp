#pragma once
// The Consensus component of a cluster member, and calls between members.
//
// The record store is the state machine, so an ordinary commit on any member goes through the log and is answered
// when this member has applied it. To follow the member list, watch the table `cluster_members`.
#include "messages/actors/records.hpp"
#include "messages/types/cluster.hpp"

#include <chrono>

namespace weir::records {
class reader;
}

namespace weir::cluster {

struct leadership {
  member_id leader;       ///< empty while this member knows of none
  bool leading = false;   ///< this member is the leader and has committed its fence
  bool caught_up = false; ///< see `cluster_context::caught_up`
  revision fence;         ///< the revision of the `leader` record, while `leading`

  friend bool operator==(const leadership&, const leadership&) = default;
};
using leadership_listener = caf::typed_actor<caf::reacts_to<leadership>>;

/// The listener gets the current state and then every change, until it exits.
struct watch_leadership {
  leadership_listener listener;
};

/// Ready: answers once this member has caught up for the first time.
struct wait_until_ready {};
/// Commits each transaction by itself, in order. The answer comes when all have an outcome.
struct commit_batch {
  std::vector<transaction> items;
};
/// LogPin and LogUnpin: batches of the transactions that add pins and that remove them.
struct log_pin : commit_batch {};
struct log_unpin : commit_batch {};
struct batch_outcomes {
  std::vector<status> items;
};
/// AddPeer and RmPeer work on any member. errc::precondition for the last member, errc::not_found.
struct add_peer {
  cluster::member member;
};
struct remove_peer {
  member_id id;
};
/// State: a snapshot of the records that this member has applied.
struct get_state {};
struct shared_state {
  std::shared_ptr<const records::reader> snapshot;
};
struct get_leader {};
/// WaitForSync: answers when this member has applied everything that was committed before the request.
/// errc::no_quorum.
struct wait_for_sync {};
/// Clean: deletes this member's Raft log. errc::precondition unless the member was removed from the cluster.
struct clean_log {};
struct get_peers {};
struct peer_state {
  cluster::member member;
  bool leader = false;
  bool voter = false;
  bool alive = false; ///< it is this member, or this member has heard from it within the last two seconds
};
struct peer_set {
  std::vector<peer_state> peers;
};
/// An empty id selects the most up-to-date voter.
struct transfer_leadership {
  member_id to;
};

inline constexpr std::size_t max_call_bytes = 32U << 20U;

/// Calls a method on a member, which may be this one. The answer comes within `timeout`, so request it with a longer
/// one. Errors: those of the handler, and errc::unreachable, timeout, forbidden, unsupported (the method has no
/// handler), too_large and overloaded.
struct peer_call {
  member_id to; ///< empty: the leader
  std::string method;
  std::string body;
  std::chrono::milliseconds timeout{10'000};
};
struct peer_request {
  member_id from; ///< authenticated by the connection
  std::string method;
  std::string body;
};
struct peer_reply {
  std::string body;
};
/// Any typed actor that also handles `peer_request` converts to this handle.
using peer_handler = caf::typed_actor<caf::replies_to<peer_request>::with<peer_reply>>;

enum class call_policy : std::uint8_t {
  members, ///< any current member may call
  leader,  ///< only the leader
  anyone,  ///< also a peer that is not a member
};

/// Replaces an earlier handler of the method. A handler is dropped when it exits.
struct register_method {
  std::string method;
  call_policy policy = call_policy::members;
  peer_handler handler;
};

} // namespace weir::cluster

CAF_BEGIN_TYPE_ID_BLOCK(weir_consensus, WEIR_TYPE_IDS(28))
WEIR_OWN_MESSAGE(weir_consensus, (weir::cluster::leadership))
WEIR_OWN_MESSAGE(weir_consensus, (weir::cluster::watch_leadership))
WEIR_OWN_MESSAGE(weir_consensus, (weir::cluster::wait_until_ready))
WEIR_OWN_MESSAGE(weir_consensus, (weir::cluster::log_pin))
WEIR_OWN_MESSAGE(weir_consensus, (weir::cluster::log_unpin))
WEIR_OWN_MESSAGE(weir_consensus, (weir::cluster::add_peer))
WEIR_OWN_MESSAGE(weir_consensus, (weir::cluster::remove_peer))
WEIR_OWN_MESSAGE(weir_consensus, (weir::cluster::get_state))
WEIR_OWN_MESSAGE(weir_consensus, (weir::cluster::shared_state))
WEIR_OWN_MESSAGE(weir_consensus, (weir::cluster::get_leader))
WEIR_OWN_MESSAGE(weir_consensus, (weir::cluster::wait_for_sync))
WEIR_OWN_MESSAGE(weir_consensus, (weir::cluster::clean_log))
WEIR_OWN_MESSAGE(weir_consensus, (weir::cluster::get_peers))
WEIR_OWN_MESSAGE(weir_consensus, (weir::cluster::peer_set))
WEIR_OWN_MESSAGE(weir_consensus, (weir::cluster::transfer_leadership))
WEIR_OWN_MESSAGE(weir_consensus, (weir::cluster::peer_call))
WEIR_OWN_MESSAGE(weir_consensus, (weir::cluster::peer_request))
WEIR_OWN_MESSAGE(weir_consensus, (weir::cluster::peer_reply))
WEIR_OWN_MESSAGE(weir_consensus, (weir::cluster::register_method))
WEIR_OWN_MESSAGE(weir_consensus, (weir::cluster::commit_batch))
WEIR_OWN_MESSAGE(weir_consensus, (weir::cluster::batch_outcomes))
CAF_END_TYPE_ID_BLOCK(weir_consensus)

namespace weir::cluster {

using consensus_actor =
    caf::typed_actor<caf::replies_to<wait_until_ready>::with<nothing>, caf::replies_to<log_pin>::with<batch_outcomes>,
                     caf::replies_to<log_unpin>::with<batch_outcomes>, caf::replies_to<add_peer>::with<nothing>,
                     caf::replies_to<remove_peer>::with<nothing>, caf::replies_to<get_state>::with<shared_state>,
                     caf::replies_to<get_leader>::with<leadership>, caf::replies_to<wait_for_sync>::with<nothing>,
                     caf::replies_to<clean_log>::with<nothing>, caf::replies_to<get_peers>::with<peer_set>,
                     caf::replies_to<transfer_leadership>::with<nothing>, caf::reacts_to<watch_leadership>,
                     caf::replies_to<commit_batch>::with<batch_outcomes>>;

using peer_rpc_actor = caf::typed_actor<caf::replies_to<peer_call>::with<peer_reply>, caf::reacts_to<register_method>>;

} // namespace weir::cluster
