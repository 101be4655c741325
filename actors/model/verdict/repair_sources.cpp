#include "actors/model/verdict/repair_sources.hpp"

#include "actors/model/datasets/source_failures.hpp"
#include "actors/model/verdict/verdict.hpp"
#include "storage/records/groups/content_groups.hpp"

#include <algorithm>

namespace weir::repair {

namespace {

/// Whether the successors of renewed deals fail, and the sound copies end before those can be written off.
bool relies_on_failing_renewal(std::span<const deal> deals, epoch now) {
  const auto is_sound = [](const deal& d) {
    return grade(d).counts(copy_stage::active, doubt::no_recent_check | doubt::shared_operator);
  };
  const auto stays = [&](const deal& d) {
    return is_sound(d) && is_lasting(d, unreadable_after + epochs_per_day, now);
  };
  const auto renews_running_deal = [&](const deal& d) {
    const auto renewed = std::ranges::find(deals, d.replaces, &deal::uuid);
    return !d.is_warm() && grade(d).is_kept(copy_stage::active) && renewed != deals.end() && grade(*renewed).is_kept();
  };
  return std::ranges::none_of(deals, stays) && std::ranges::any_of(deals, is_sound)
         && std::ranges::any_of(deals, renews_running_deal);
}

} // namespace

result<bool> needs_source(const records::reader& state, const content& c) {
  const auto verdict = verdict_of(c);
  if (verdict == data_verdict::lost)
    return true;
  const bool is_here = c.local && c.problem.code != errc::corrupt;
  if (is_here || c.terms.own || verdict == data_verdict::safe || verdict == data_verdict::unprotected)
    return false;
  WEIR_TRY(const auto places, places_of(state, c.id));
  return is_out_of_reach(state, places);
}

result<bool> may_need_sources(const records::reader& state, const owner_id& owner, std::uint64_t max_sets) {
  bool may_need = false;
  WEIR_CHECK(records::each_set_of_owner(state, owner, [&](const records::content_set& set) -> result<bool> {
    WEIR_TRY(may_need, max_sets-- == 0 ? result<bool>{true} : needs_source(state, set.sample));
    return !may_need;
  }));
  return may_need;
}

result<bool> needs_fetching_back(const records::reader& state, const piece& p, std::span<const deal> deals, epoch now) {
  if (p.state == piece_state::retired
      || !(count_copies(deals, now).ends_unpaid() || relies_on_failing_renewal(deals, now)))
    return false;
  WEIR_TRY(const bool has_source, datasets::has_working_source(state, p.cid));
  return !has_source;
}

} // namespace weir::repair
