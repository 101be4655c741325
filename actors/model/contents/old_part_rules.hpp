#pragma once
// What the old place of a content stands in for. A content that moves whole has all its bytes there. If a split content
// moves one part, the new parts come first, and the old place keeps the number of parts from before the move.
#include "actors/model/contents/old_place.hpp"

namespace weir {

/// Whether the old place has the bytes of this placement, which is one of `places.readable()`.
bool has_old_place(const content_places& places, const placement& at);
/// The same for the content's part in a piece. False if it has none there.
bool has_old_place(const content_places& places, const cid& piece_id);

/// The parts that the content has if its move is undone. Empty if it is not moving.
std::vector<placement> parts_before_move(const content_places& places);

/// Whether the content is placed, and each part's piece, or the old one that stands in for it, passes the test.
result<bool> has_every_part(const content_places& places, const std::function<result<bool>(const cid&)>& passes);

} // namespace weir
