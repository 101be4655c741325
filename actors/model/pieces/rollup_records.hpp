#pragma once
// Derives the states of a piece and its contents from the piece's deals.
#include "actors/support/committer.hpp"

namespace weir {

/// Builds one transaction for a piece and at most `limit` of its sets. `after` is a cursor: pass an empty one first,
/// and call again until it is empty. The piece itself moves in the last call.
result<transaction_builder> roll_up(const records::reader& state, const cid& piece, epoch now, unix_ms time,
                                    std::size_t limit, content_id& after);

/// Whether the records explain what became of the piece's contents. Ask this before giving up a piece because its
/// index names no content that needs it: a removal leaves the content's record, and a move lowers the piece's count,
/// but a lost row does neither.
result<bool> are_contents_accounted_for(const records::reader& state, const piece& p);

} // namespace weir
