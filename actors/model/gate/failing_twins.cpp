#include "actors/model/gate/failing_twins.hpp"

#include "actors/model/contents/old_place.hpp"
#include "actors/model/contents/placed_sets.hpp"
#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/contents/same_cid.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/verdict/piece_risks.hpp"

#include <set>

namespace weir {

namespace {

/// The pieces that are not here and have no sound copy. There is usually none, which spares a search for each content.
result<std::set<cid>> find_unreadable_pieces(const records::reader& state) {
  std::vector<cid> at_risk;
  WEIR_CHECK(state.each<piece_risk>([&](const stored<piece_risk>& risk) { at_risk.push_back(risk.value.piece); }));
  std::set<cid> found;
  for (const auto& id : at_risk) {
    WEIR_TRY(const auto p, state.find<piece>(id));
    if (!p || (p->value.local && p->value.problem.code != errc::corrupt))
      continue;
    WEIR_TRY(const auto deals, deals_of_piece(state, id));
    if (tally(deals).sound == 0)
      found.insert(id);
  }
  return found;
}

result<bool> depends_on(const records::reader& state, const content& c, const std::set<cid>& pieces) {
  if (c.state < content_state::packed || c.state > content_state::degraded || c.terms.own || c.copies == 0)
    return false;
  WEIR_TRY(const auto places, places_of(state, c.id));
  return std::ranges::any_of(places.parts, [&](const placement& at) { return pieces.contains(at.piece); });
}

result<std::string> find_need(const records::reader& state, std::span<const content_id> removed,
                              const std::set<cid>& unreadable) {
  std::set<cid> searched;
  for (const auto& id : removed) {
    WEIR_TRY(const auto c, state.find<content>(id));
    if (!c || !searched.insert(c->value.cid).second)
      continue;
    bool is_needed = false;
    WEIR_CHECK(each_with_cid(state, c->value.cid, [&](const stored<content>& twin) -> result<bool> {
      WEIR_TRY(is_needed, depends_on(state, twin.value, unreadable));
      return !is_needed;
    }));
    if (is_needed)
      return "Another content has the same bytes (" + c->value.cid.text() + "), and its providers do not return them.";
  }
  return std::string{};
}

} // namespace

result<std::string> find_need_of_twins(const records::reader& state, std::span<const content_id> removed) {
  WEIR_TRY(const auto unreadable, find_unreadable_pieces(state));
  return unreadable.empty() ? std::string{} : find_need(state, removed, unreadable);
}

result<std::string> find_need_of_twins(const records::reader& state, const cid& piece_id) {
  WEIR_TRY(auto unreadable, find_unreadable_pieces(state));
  unreadable.erase(piece_id);
  std::string why;
  if (!unreadable.empty())
    WEIR_CHECK(each_placed_set(state, piece_id, [&](const content_set& set, std::uint32_t) -> result<bool> {
      if (set.sample.state != content_state::removed)
        return true;
      WEIR_TRY(const auto members, records::member_ids(state, set, set.count));
      WEIR_TRY(why, find_need(state, members, unreadable));
      return why.empty();
    }));
  return why;
}

} // namespace weir
