#pragma once
// Relates a content to the moves of `piece_shelf::begin_move`.
#include "actors/holdings/pieces/shelf.hpp"

namespace weir {

/// How many of `moves` concern the content's piece. A content with several parts never leaves that way.
inline result<std::size_t> count_moves(const std::multiset<cid>& moves, const records::reader& state,
                                       const content_id& id) {
  if (moves.empty())
    return std::size_t{0};
  WEIR_TRY(const auto at, state.find<placement>({id, 0}));
  return at ? moves.count(at->value.piece) : 0;
}

} // namespace weir
