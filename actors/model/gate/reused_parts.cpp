#include "actors/model/gate/reused_parts.hpp"

#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/grade/copy_grade.hpp"
#include "actors/model/pieces/piece_needs.hpp"

#include <algorithm>
#include <set>

namespace weir {

namespace {

/// A proof that the node has not read lately is no doubt. Otherwise the first run after a holiday would send all again.
bool is_doubtful_copy(const deal& d) {
  return !grade(d).counts(copy_stage::intended, doubt::no_recent_check)
         || (!d.is_warm() && d.state >= deal_state::activated);
}

} // namespace

result<bool> is_reused_part(const records::reader& state, const content& c, std::uint32_t part) {
  WEIR_TRY(const auto at, state.get<placement>({c.id, part}));
  if (at.value.parts == 1)
    return false;
  WEIR_TRY(const auto in, state.get<piece>(at.value.piece));
  return is_reused_part(c, at.value, in.value);
}

result<bool> can_reuse_piece(const records::reader& state, const piece& p, const content& c, bool has_file) {
  if (!p.encrypted || !p.providers.is_warm() || p.providers != c.providers || p.problem.code == errc::corrupt)
    return false;
  WEIR_TRY(const auto vacated, find_vacated(state, p.cid));
  if (vacated) // a content that joined it would keep it from being retired
    return false;
  WEIR_TRY(const auto deals, deals_of_piece(state, p.cid));
  std::set<address> sound;
  bool has_doubts = p.problem.any();
  for (const auto& d : deals_for({}, deals)) {
    if (is_good(d.state) && is_doubtful_copy(d))
      has_doubts = true;
    else if (d.state == deal_state::activated || d.state == deal_state::active)
      sound.insert(d.provider);
  }
  return sound.size() >= c.copies
         || (p.state == piece_state::built && p.local && has_file && !has_doubts && p.copies >= c.copies);
}

status check_reused_part(const records::reader& state, const content& c, const placement& at) {
  WEIR_TRY(const auto in, at.parts == 1 ? std::optional<records::stored<piece>>{} : state.find<piece>(at.piece));
  if (!in || !is_reused_part(c, at, in->value) || (in->value.local && in->value.state != piece_state::retired))
    return {};
  WEIR_TRY(const auto deals, deals_of_piece(state, at.piece));
  if (tally(deals_for({}, deals)).activated >= c.copies)
    return {};
  return fail(errc::changed, "A piece whose blocks a file reuses has lost its copies. The bucket will be packed again.",
              at.piece.text());
}

} // namespace weir
