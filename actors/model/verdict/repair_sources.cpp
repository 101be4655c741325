#include "actors/model/verdict/repair_sources.hpp"

#include "actors/model/datasets/source_failures.hpp"
#include "actors/model/verdict/verdict.hpp"
#include "storage/records/groups/content_groups.hpp"

namespace weir::repair {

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
  if (p.state == piece_state::retired || !count_copies(deals, now).ends_unpaid())
    return false;
  WEIR_TRY(const bool has_source, datasets::has_working_source(state, p.cid));
  return !has_source;
}

} // namespace weir::repair
