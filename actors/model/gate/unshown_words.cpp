#include "actors/model/gate/unshown_words.hpp"

#include "actors/model/contents/old_place.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/piece_copies.hpp"
#include "actors/model/encryption/seed_words.hpp"
#include "actors/model/grade/copy_grade.hpp"

#include <algorithm>

namespace weir {

namespace {

std::string unshown_words_reason() {
  return std::string{"Encrypted data stays on the node until its seed words have been shown. "} + show_words_remedy;
}

} // namespace

result<bool> is_held_for_words(const records::reader& state, const piece& p) {
  WEIR_TRY(const bool is_shown, p.encrypted ? are_words_shown(state, p.cipher.seed) : result<bool>{true});
  return !is_shown;
}

status check_words_for_offload(const records::reader& state, const content_id& id) {
  WEIR_TRY(const auto places, places_of(state, id));
  for (const auto& at : places.parts) {
    WEIR_TRY(const auto p, state.get<piece>(at.piece));
    WEIR_TRY(const bool is_held, is_held_for_words(state, p.value));
    if (is_held)
      return fail(errc::precondition, unshown_words_reason());
  }
  return {};
}

status add_pieces_held_for_words(const records::reader& state, std::vector<held_release>& items) {
  const auto add = [&](const piece& p) -> status {
    WEIR_TRY(const bool is_held, is_held_for_words(state, p));
    if (!is_held)
      return {};
    WEIR_TRY(const auto deals, copies_of_piece(state, p.cid));
    if (std::ranges::any_of(deals, [](const deal& d) { return grade(d).is_kept(copy_stage::activated); }))
      items.push_back({"piece", p.cid.text(), unshown_words_reason()});
    return {};
  };
  status added;
  WEIR_CHECK(state.each<piece>([&](const records::stored<piece>& p) {
    if (p.value.local && p.value.state != piece_state::retired)
      added = add(p.value);
    return added.ok() && items.size() < held_releases::max_listed;
  }));
  return added;
}

} // namespace weir
