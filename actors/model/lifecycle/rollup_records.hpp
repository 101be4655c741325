#pragma once
// Derives the states of a piece and its contents from the piece's deals.
#include "actors/support/domain.hpp"

namespace weir {

/// Builds one transaction for a piece and at most `limit` of its sets. `after` is a cursor: pass an empty one first,
/// and call again until it is empty. The piece itself moves in the last call. `env` is for the release gate; a
/// recovery, which has just written the records, has none.
result<transaction_builder> roll_up(const records::reader& state, const cid& piece, epoch now, unix_ms time,
                                    std::size_t limit, content_id& after, const domain& env = {});

} // namespace weir
