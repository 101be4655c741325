#pragma once
// Messages between the actors of the Consensus component, and from the network's thread to them.
#include "actors/cluster/consensus/state_machine.hpp"
#include "messages/actors/consensus.hpp"

namespace weir::cluster {

struct peer_frame {
  member_id from;
  std::shared_ptr<const std::string> data; ///< null: the connection has closed
};
struct copy_job {
  member_id from;
};
/// Answers when this member has heard from all others, or with `max_voters` when it votes or so many others do.
struct await_peers {
  std::size_t max_voters = 0;
};
struct call_outcome {
  std::uint64_t number = 0;
  result<std::string> answer = std::string{};
};

} // namespace weir::cluster

CAF_BEGIN_TYPE_ID_BLOCK(weir_consensus_internal, WEIR_TYPE_IDS(29))
WEIR_OWN_MESSAGE(weir_consensus_internal, (weir::cluster::peer_frame))
WEIR_OWN_MESSAGE(weir_consensus_internal, (weir::cluster::apply_job))
WEIR_OWN_MESSAGE(weir_consensus_internal, (weir::cluster::copy_job))
WEIR_OWN_MESSAGE(weir_consensus_internal, (weir::cluster::apply_report))
WEIR_OWN_MESSAGE(weir_consensus_internal, (weir::cluster::call_outcome))
WEIR_OWN_MESSAGE(weir_consensus_internal, (weir::cluster::peer_transport::incoming_call))
WEIR_OWN_MESSAGE(weir_consensus_internal, (weir::cluster::await_peers))
CAF_END_TYPE_ID_BLOCK(weir_consensus_internal)
