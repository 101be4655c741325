#pragma once
// Decides when the leader hands over to a member that can do more of the leader's work. It has no clock of its own.
#include "actors/model/cluster/abilities.hpp"
#include "messages/actors/consensus.hpp"

namespace weir::cluster {

class successor_choice {
public:
  /// How long another member must have been abler. A short outage then moves nothing.
  static constexpr std::uint64_t delay_ms = 5'000;
  /// The same if that member has just recovered from the trouble that the leader still has. The leader's next attempt
  /// to reach the chain comes within 30 s.
  static constexpr std::uint64_t shared_trouble_delay_ms = 40'000;

  /// Call it on each tick of the leader. `voters` are those that are up and could lead, without the leader. `self` is
  /// null if the leader must hand over to any of them. Returns an empty id to keep the leadership.
  member_id choose(const member* self, const std::vector<member>& voters, const ability_reports& reports,
                   std::uint64_t now);

private:
  struct candidate_state {
    std::optional<int> rank; ///< nothing without a report
    std::uint64_t rank_since = 0;
    std::optional<std::uint64_t> due; ///< set while it outranks the leader
  };

  std::map<member_id, candidate_state> candidates_;
};

} // namespace weir::cluster
