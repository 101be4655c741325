#pragma once
// Which warm copies are no longer needed. A market deal runs out by itself, but rent runs until its piece is removed.
#include "actors/deals/records/deal_records.hpp"

namespace weir::warm {

struct release_outcome {
  bool is_waiting = false; ///< a copy is kept for a reason that ends without an event of its piece
  bool released = false;
};

/// Ends the deals of the piece's warm copies that no content needs, or for which enough others are proven and have
/// passed a retrieval check. Their pieces are removed afterwards. It keeps a copy that holds a content which is
/// elsewhere only in part: one that is being repacked, was never read, or has no promise and no local copy.
/// With `carries_catalog` the piece keeps copies although its contents are gone.
result<transaction_builder> release_copies(const records::reader& state, const cid& piece_id, bool carries_catalog,
                                           deal_moment at, release_outcome& outcome);

} // namespace weir::warm
