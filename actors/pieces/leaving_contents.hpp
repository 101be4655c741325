#pragma once
// The two steps of contents that leave their piece: they reference their blocks again, and the piece's record follows.
#include "actors/holdings/pieces/shelf.hpp"
#include "actors/support/committer.hpp"

#include <set>
#include <span>

namespace weir {

/// Verifies and references every block of a packed content. Returns false, and changes nothing, if one is unusable.
result<bool> hold_blocks(piece_shelf& shelf, const content& c, const std::function<status()>& go_on);
/// The same for all of these or none, with one sync.
result<bool> hold_blocks(piece_shelf& shelf, std::span<const stored<content>> contents,
                         const std::function<status()>& go_on);

/// Updates the record of a piece that these contents leave, and retires it if no other needs it.
status leave_piece(const records::reader& state, const cid& piece_id, const std::set<content_id>& leaving,
                   transaction_builder& t);

} // namespace weir
