#pragma once
// A piece whose file here is damaged, and that no provider has: it can get no
// deals any more, and neither can the contents in it that are whole. So these
// leave it and are packed anew; what is damaged stays, until its owner adds
// the same bytes again. Long, synchronous.
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/store/pieces/part_mover.hpp"
#include "actors/support/committer.hpp"

#include <set>

namespace weir {

/// The split contents that can leave the piece with only their part in it.
result<part_move_order> plan_part_salvage(const domain& d, const piece_shelf& shelf, const cid& piece_id);

/// References the blocks of the piece's intact contents, as far as the disk has room, and returns those contents. A
/// lack of room is an error only if no content can leave. `damaged` were found to lack a block on this node.
result<std::set<content_id>> hold_whole(piece_shelf& shelf, const records::reader& state, const cid& piece,
                                        const std::function<status()>& go_on, const std::set<content_id>& damaged = {});

/// Those of these contents that the piece does not keep are unassigned again, where nobody else has it; it is retired
/// when nobody is left in it. A step for `commit_steps`.
result<transaction_builder> take_out(const records::reader& state, const cid& piece,
                                     const std::set<content_id>& contents, epoch now, unix_ms time, bool& more);

} // namespace weir
