#pragma once
// The decisions of the consensus actor that depend only on the list of peers.
#include "actors/cluster/consensus/replica.hpp"
#include "storage/records/transaction_builder.hpp"

namespace weir::cluster {

/// Checks that a majority of the other voters is up. `t` then requires the other members, so that two removals cannot
/// both pass this check. errc::precondition.
inline status require_majority_without(const std::vector<peer_state>& peers, const member_id& leaving,
                                       records::transaction_builder& t) {
  std::size_t voters = 0, alive = 0;
  for (const auto& peer : peers)
    if (peer.member.id != leaving) {
      t.must_be_present<member>(peer.member.id);
      voters += peer.voter ? 1 : 0;
      alive += peer.voter && peer.alive ? 1 : 0;
    }
  if (2 * alive > voters)
    return {};
  return fail(errc::precondition,
              voters == 0 ? "The last member of a cluster cannot be removed."
                          : "Without this member the cluster would have no majority that is up. Remove the "
                            "members that are down first.",
              leaving);
}

/// An empty `wanted` selects any voter that is up. errc::precondition.
inline result<member_id> choose_leader(const std::vector<peer_state>& peers, const member_id& wanted) {
  const bool needs_core =
      std::ranges::any_of(peers, [](const peer_state& p) { return p.voter && p.alive && p.member.core; });
  const auto target = std::ranges::find_if(peers, [&](const peer_state& p) {
    return p.voter && (p.member.core || !needs_core) && (wanted.empty() ? p.alive && !p.leader : p.member.id == wanted);
  });
  if (target == peers.end())
    return fail(errc::precondition, "The new leader must be a voter that is up and has the role core.", wanted);
  return target->member.id;
}

/// The condition of `await_peers`.
inline bool are_peers_ready(const std::vector<peer_state>& peers, const member_id& self, std::size_t max_voters) {
  if (max_voters == 0)
    return std::ranges::all_of(peers, &peer_state::alive);
  return std::cmp_greater_equal(std::ranges::count(peers, true, &peer_state::voter), max_voters)
         || std::ranges::any_of(peers, [&](const peer_state& p) { return p.voter && p.member.id == self; });
}

} // namespace weir::cluster
