#pragma once
// The bytes of contents that leave their piece's file without being in another: they reference their blocks again.
// All of it blocks. The records change with actors/model/lifecycle/piece_move.hpp.
#include "actors/store/holdings/disk_account.hpp"
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/support/domain.hpp"

#include <set>
#include <span>

namespace weir {

/// Verifies and references every block of a packed content. Returns false, and changes nothing, if one is unusable.
/// The blocks are copied out when the file is deleted, so it fails unless the disk account has room for them.
result<bool> hold_blocks(piece_shelf& shelf, const content& c, const std::function<status()>& go_on);
/// The same for all of these or none, with one reservation and one sync.
result<bool> hold_blocks(piece_shelf& shelf, std::span<const stored<content>> contents,
                         const std::function<status()>& go_on, disk_use use = disk_use::repair);

/// `hold_blocks` for contents of any pieces that are to be repacked, which can wait and so leaves room for other work.
/// Call `piece_shelf::begin_move` for each of the pieces first.
result<bool> hold_for_repacking(const domain& d, piece_shelf& shelf, const std::set<content_id>& who);
/// Undoes that for the contents that have stayed in their piece.
void cancel_repacking(const domain& d, piece_shelf& shelf, const std::set<content_id>& who);

} // namespace weir
