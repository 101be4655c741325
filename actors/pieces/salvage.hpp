#pragma once
// A piece whose file here is damaged, and that no provider has: it can get no
// deals any more, and neither can the contents in it that are whole. So these
// leave it and are packed anew; what is damaged stays, until its owner adds
// the same bytes again. Long, synchronous; part of the examiner.
#include "actors/holdings/pieces/shelf.hpp"
#include "actors/support/committer.hpp"

#include <set>
#include <span>

namespace weir {

/// The blocks of a content that is packed are held one by one from now on, as before. False when it is not whole here:
/// then nothing changes.
result<bool> hold_blocks(piece_shelf& shelf, const content& c, const std::function<status()>& go_on);
/// The same for all of these or none, with one sync.
result<bool> hold_blocks(piece_shelf& shelf, std::span<const stored<content>> contents,
                         const std::function<status()>& go_on);

/// Contents of the piece that are whole here. Their blocks are held one by one
/// from now on, as before they were packed.
result<std::set<content_id>> hold_whole(piece_shelf& shelf, const records::reader& state, const cid& piece,
                                        const std::function<status()>& go_on);

/// Updates the record of a piece that these contents leave, and retires it if no other needs it.
status leave_piece(const records::reader& state, const cid& piece_id, const std::set<content_id>& leaving,
                   transaction_builder& t);

/// Those of these contents that the piece does not keep are unassigned again, where nobody else has it; it is retired
/// when nobody is left in it. A step for `commit_steps`.
result<transaction_builder> take_out(const records::reader& state, const cid& piece,
                                     const std::set<content_id>& contents, epoch now, unix_ms time, bool& more);

} // namespace weir
