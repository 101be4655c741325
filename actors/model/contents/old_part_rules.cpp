#include "actors/model/contents/old_part_rules.hpp"

#include <algorithm>

namespace weir {

bool has_old_place(const content_places& places, const placement& at) {
  // The parts that have stayed are the last ones, and one fewer than there were.
  return places.old && (at.part == old_part || at.part + places.old->parts <= at.parts);
}

bool has_old_place(const content_places& places, const cid& piece_id) {
  const auto at = std::ranges::find(places.parts, piece_id, &placement::piece);
  return at != places.parts.end() && has_old_place(places, *at);
}

std::vector<placement> parts_before_move(const content_places& places) {
  if (!places.old)
    return {};
  std::vector before{*places.old};
  for (const auto& at : places.parts)
    if (!has_old_place(places, at))
      before.push_back(at);
  for (std::uint32_t number = 0; auto& at : before) {
    at.part = number++;
    at.parts = places.old->parts;
  }
  return before;
}

result<bool> has_every_part(const content_places& places, const std::function<result<bool>(const cid&)>& passes) {
  const auto parts = places.readable();
  for (const auto& at : parts) {
    WEIR_TRY(const bool has_part, passes(at.piece));
    WEIR_TRY(const bool has_old, !has_part && has_old_place(places, at) ? passes(places.old->piece) : false);
    if (!has_part && !has_old)
      return false;
  }
  return !parts.empty();
}

} // namespace weir
