#include "actors/model/gate/failing_twins.hpp"

#include "actors/model/contents/old_place.hpp"
#include "actors/model/contents/placed_sets.hpp"
#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/contents/same_cid.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/piece_copies.hpp"
#include "actors/model/verdict/piece_risks.hpp"

#include <set>

namespace weir {

namespace {

/// Spares the removal of a few contents a read of all pieces. It answers true rather than search for long.
result<bool> may_have_degraded_twin(const records::reader& state, std::span<const content_id> removed) {
  constexpr std::size_t max_twins = 32;
  std::size_t visited = 0;
  bool may_have = false;
  for (auto id = removed.begin(); !may_have && id != removed.end(); ++id) {
    WEIR_TRY(const auto c, state.find<content>(*id));
    if (!c)
      continue;
    WEIR_CHECK(each_with_cid(state, c->value.cid, [&](const stored<content>& twin) -> result<bool> {
      ++visited;
      may_have = visited > max_twins || twin.value.state == content_state::degraded;
      return !may_have;
    }));
  }
  return may_have;
}

/// The pieces that are not here and have no sound copy. There is usually none, which spares a search for each content.
/// A piece loses its risk record when it becomes degraded, which is before its contents are salvaged.
result<std::set<cid>> find_unreadable_pieces(const records::reader& state, bool with_degraded) {
  std::vector<cid> at_risk;
  WEIR_CHECK(state.each<piece_risk>([&](const stored<piece_risk>& risk) { at_risk.push_back(risk.value.piece); }));
  if (with_degraded)
    WEIR_CHECK(state.each<piece>([&](const stored<piece>& p) {
      if (p.value.state == piece_state::degraded)
        at_risk.push_back(p.value.cid);
    }));
  std::set<cid> found;
  for (const auto& id : at_risk) {
    WEIR_TRY(const auto p, state.find<piece>(id));
    if (!p || (p->value.local && p->value.problem.code != errc::corrupt))
      continue;
    WEIR_TRY(const auto deals, copies_of_piece(state, id));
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
  WEIR_TRY(const bool with_degraded, may_have_degraded_twin(state, removed));
  WEIR_TRY(const auto unreadable, find_unreadable_pieces(state, with_degraded));
  return unreadable.empty() ? std::string{} : find_need(state, removed, unreadable);
}

result<std::string> find_need_of_twins(const records::reader& state, const cid& piece_id) {
  WEIR_TRY(auto unreadable, find_unreadable_pieces(state, true));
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
