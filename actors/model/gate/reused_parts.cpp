#include "actors/model/gate/reused_parts.hpp"

#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/piece_copies.hpp"
#include "actors/model/pieces/piece_needs.hpp"

#include <algorithm>

namespace weir {

result<bool> is_reused_part(const records::reader& state, const content& c, std::uint32_t part) {
  WEIR_TRY(const auto at, state.get<placement>({c.id, part}));
  if (at.value.parts == 1)
    return false;
  WEIR_TRY(const auto in, state.get<piece>(at.value.piece));
  return is_reused_part(c, at.value, in.value);
}

result<bool> has_sound_copy(const records::reader& state, const cid& piece_id, copy_stage from) {
  WEIR_TRY(const auto deals, copies_of_piece(state, piece_id));
  return std::ranges::any_of(deals_for({}, deals), [from](const deal& d) {
    return (d.is_warm() || is_vault_copy(d)) && grade(d).counts(from, doubt::no_recent_check | doubt::of_vault_place);
  });
}

result<bool> can_build_on(const records::reader& state, const piece& p, const provider_filter& providers,
                          const std::string& seed, bool has_file) {
  if (!p.encrypted || p.cipher.seed != seed || !p.providers.is_warm() || p.providers != providers
      || p.problem.code == errc::corrupt)
    return false;
  WEIR_TRY(const auto vacated, find_vacated(state, p.cid));
  if (vacated) // a content that joined it would keep it from being retired
    return false;
  return has_file && keeps_its_file(p) ? result<bool>{true} : has_sound_copy(state, p.cid);
}

status check_reused_part(const records::reader& state, const content& c, const placement& at) {
  WEIR_TRY(const auto in, at.parts == 1 ? std::optional<records::stored<piece>>{} : state.find<piece>(at.piece));
  if (!in || !is_reused_part(c, at, in->value))
    return {};
  const auto& p = in->value;
  WEIR_TRY(const bool can, can_build_on(state, p, p.providers, p.cipher.seed)); // the packing has compared those
  if (can)
    return {};
  return fail(errc::changed, "A piece whose blocks a file reuses has lost its copies. The bucket will be packed again.",
              at.piece.text());
}

} // namespace weir
