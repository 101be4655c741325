#include "actors/model/verdict/repair_sources.hpp"

#include "actors/model/datasets/source_failures.hpp"
#include "actors/model/verdict/verdict.hpp"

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

bool needs_fetching_back(const records::reader& state, const piece& p, std::span<const deal> deals, epoch now) {
  return p.state != piece_state::retired && count_copies(deals, now).ends_unpaid()
         && !datasets::has_working_source(state, p.cid);
}

} // namespace weir::repair
