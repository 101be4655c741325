#pragma once
// A piece file is sparse when most of it belongs to contents that were removed or offloaded. Its remaining contents
// then keep their blocks in the block store, as they did before packing, and the file is deleted. The piece and its
// deals do not change: a new deal retrieves the piece from a provider.
#include "actors/pieces/files/shelf.hpp"

namespace weir {

result<bool> has_local_contents(const records::reader& state, const cid& piece_id);

/// Returns whether local contents need the piece's file: there are some, and the piece is not sparse. They always need
/// it while one of them is not safe, spans several pieces or has its own deal terms.
result<bool> is_needed_locally(const records::reader& state, const cid& piece_id);

/// Verifies and references every block of the piece's local contents, so that the blocks outlive the file. Returns
/// false if one of them is incomplete. Reads all their blocks.
result<bool> hold_local_contents(piece_shelf& shelf, const records::reader& state, const cid& piece_id,
                                 const std::function<status()>& go_on);

/// Returns whether an open read may still need the piece's file. If so, calls `on_end` when that read has ended.
bool is_being_read(const std::shared_ptr<records::record_store>& records, block_store& blocks, const cid& piece_id,
                   std::function<void()> on_end);

} // namespace weir
