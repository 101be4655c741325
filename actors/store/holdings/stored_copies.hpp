#pragma once
// Tells which copies of blocks this node has. These functions block, and change nothing on the disk.
#include "storage/blocks/block_store.hpp"
#include "storage/blocks/unusable_copy.hpp"
#include "storage/records/store.hpp"

namespace weir {

/// Reads and hashes the copy at an offset of a piece file. A copy that is damaged or short is errc::corrupt, and a
/// missing file is errc::not_found.
status read_piece_copy(const std::filesystem::path& file, std::uint64_t offset, std::uint64_t length, const cid& block,
                       bytes& out);

/// The first `limit` blocks that the holder references and the store lacks, as raw CIDs.
result<std::vector<cid>> missing_blocks_of(const records::record_store& records, const block_store& store,
                                           const content_id& holder, std::size_t limit);

/// Makes the node the owner of the store's copies (`block_store::set_owner`). Both must outlive each use of the store.
void take_ownership(block_store& store, const records::record_store& records);

} // namespace weir
