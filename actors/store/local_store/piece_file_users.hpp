#pragma once
// Protects the contents and the open reads that still use a piece's file before it is deleted.
#include "actors/store/holdings/pieces/shelf.hpp"

namespace weir {

/// Verifies and references every block of the piece's local contents, so that the blocks outlive the file. Returns
/// false if one of them is incomplete. Reads all their blocks.
result<bool> hold_local_contents(piece_shelf& shelf, const records::reader& state, const cid& piece_id,
                                 const std::function<status()>& go_on);

/// Returns whether an open read may still need the piece's file. If so, calls `on_end` when that read has ended.
result<bool> is_being_read(const std::shared_ptr<records::record_store>& records, block_store& blocks,
                           const cid& piece_id, std::function<void()> on_end);

} // namespace weir
