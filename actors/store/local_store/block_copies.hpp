#pragma once
// Inspects and rewrites the local copies of one block. These functions block.
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/support/domain.hpp"

namespace weir::local_store {

struct block_copies {
  bool is_damaged = false;       ///< a copy is unusable, or was since the last inspection
  bool is_served = false;        ///< the block store serves an intact copy
  bool is_listed = false;        ///< it has one in service, which is damaged if a read-only disk refused its quarantine
  bool is_referenced = false;    ///< other than as an unpinned block
  std::optional<bytes> intact{}; ///< from any local copy
  std::vector<block_review::place> to_rewrite{}; ///< in packs
  std::string source{};                          ///< a user's file that has changed
};

/// Reads every copy again, and takes the damaged ones out of service. It deletes nothing.
result<block_copies> inspect_block(const domain& d, piece_shelf& shelf, const cid& block);

/// Overwrites the damaged copies with the verified block, and stores a new copy if none is served afterwards. Returns
/// the copies that could not be overwritten.
result<std::vector<block_review::place>> rewrite_block(const domain& d, piece_shelf& shelf, const cid& block,
                                                       bytes_view intact,
                                                       const std::vector<block_review::place>& places);

/// Whether the block is referenced other than as an unpinned block, or a piece file on this node should have it.
result<bool> is_block_wanted(const domain& d, piece_shelf& shelf, const cid& block);

/// The event `store.damaged` for the block, which names the first few of its contents.
result<event> damage_event(const domain& d, piece_shelf& shelf, const cid& block, const std::string& source);

} // namespace weir::local_store
