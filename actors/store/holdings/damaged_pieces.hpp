#pragma once
// The contents of a piece have no block references. If a piece file's copy of a block is damaged and cannot be
// rewritten, an unreferenced copy may therefore be their last good one. Ask here before deleting such a copy.
#include "storage/blocks/block_store.hpp"
#include "storage/records/store.hpp"

#include <map>

namespace weir {

/// For one operation on one thread: it lists the piece files once, when it first needs them.
class damaged_pieces {
public:
  /// `leaving` is a piece that is being removed, and so needs nothing.
  damaged_pieces(const records::record_store& records, const block_store& store, const cid& leaving = {})
      : records_{records}, store_{store}, leaving_{leaving} {}

  /// Whether a piece file on this node should have the block and has no intact copy. Reads and hashes each one's copy.
  result<bool> need(bytes_view multihash);

private:
  /// Null if the piece is not a pack of the block store.
  const std::filesystem::path* file_of(const cid& piece);

  const records::record_store& records_;
  const block_store& store_;
  cid leaving_;
  std::optional<std::map<std::string, std::filesystem::path>> files_; ///< by stem, which for a piece is its CID
};

} // namespace weir
