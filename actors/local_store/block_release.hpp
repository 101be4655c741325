#pragma once
// Releases the block references of whole sets of contents. These functions block.
//
// A local table lists the groups that have been released, so that a start does not read their members again. A missing
// row costs only time.
#include "actors/holdings/pieces/shelf.hpp"
#include "actors/model/contents/placed_sets.hpp"
#include "actors/support/domain.hpp"

namespace weir {

/// The contents whose blocks the gate holds back. One member stands for its group.
using held_contents = std::set<content_id>;

/// errc::cancelled once the node is stopping.
status check_running(const domain& d);

/// Releases the blocks of the local contents that the piece's file now serves.
status release_packed_blocks(const domain& d, piece_shelf& shelf, const cid& piece_id);
/// Releases the blocks of a set that is offloaded, removed or failed. `key` is that of `find_set`.
status release_dropped_blocks(const domain& d, piece_shelf& shelf, const std::string& key, held_contents& held);
/// The same for every set.
result<held_contents> release_all_dropped_blocks(const domain& d, piece_shelf& shelf);

/// Call it before the members of the piece's groups reference their blocks again.
status forget_released_groups(const domain& d, const records::reader& state, const cid& piece_id);

} // namespace weir
