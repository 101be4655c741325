#pragma once
// Relates a content to the moves of `piece_shelf::begin_move`.
#include "actors/model/contents/old_place.hpp"
#include "actors/store/holdings/pieces/shelf.hpp"

namespace weir {

/// How many of `moves` concern the content's pieces.
inline result<std::size_t> count_moves(const std::multiset<cid>& moves, const records::reader& state,
                                       const content_id& id) {
  if (moves.empty())
    return std::size_t{0};
  WEIR_TRY(const auto places, places_of(state, id));
  std::size_t count = 0;
  for (const auto& at : places.parts)
    count += moves.count(at.piece);
  return count;
}

} // namespace weir
