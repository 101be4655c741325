#include "actors/cluster/consensus/successor_choice.hpp"

namespace weir::cluster {

namespace {

/// A member that starts reports no chain for a moment. That is no trouble that it shared with the leader.
constexpr std::uint64_t min_shared_trouble_ms = 2'000;

/// A member without a report counts with its roles only.
int rank_as_leader(const member& m, const ability_reports& reports) {
  if (!m.core)
    return 0;
  const auto found = reports.find(m.id);
  if (found == reports.end())
    return m.api ? 17 : 16;
  const auto& can = found->second;
  return 17 + (can.has_chain ? 8 : 0) + (can.can_write ? 4 : 0) + (can.reads_contracts ? 2 : 0);
}

} // namespace

member_id successor_choice::choose(const member* self, const std::vector<member>& voters,
                                   const ability_reports& reports, std::uint64_t now) {
  const int own = self == nullptr ? -1 : rank_as_leader(*self, reports);
  const bool is_urgent = self == nullptr || !self->core;
  auto before = std::exchange(candidates_, {});
  member_id successor;
  int best = own;
  for (const auto& m : voters) {
    const int rank = rank_as_leader(m, reports);
    auto& state = candidates_[m.id] = before[m.id];
    const bool has_recovered = state.rank && rank > *state.rank && now - state.rank_since >= min_shared_trouble_ms;
    if (rank <= own)
      state.due.reset();
    else if (!state.due)
      state.due = now + (has_recovered ? shared_trouble_delay_ms : delay_ms);
    if (const auto reported = reports.contains(m.id) ? std::optional{rank} : std::nullopt; reported != state.rank) {
      state.rank = reported;
      state.rank_since = now;
    }
    if (state.due && (is_urgent || now >= *state.due) && rank > best) {
      best = rank;
      successor = m.id;
    }
  }
  return successor;
}

} // namespace weir::cluster
