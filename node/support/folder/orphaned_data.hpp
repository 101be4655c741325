#pragma once
// Makes a folder whose records are lost into a node again, without giving up its data.
#include "storage/blocks/block_store.hpp"
#include "storage/records/store.hpp"

namespace weir {

/// Pins all loose blocks and those of the store's own packs under one root, which is returned; it is empty if there are
/// none. The release gate keeps the piece files that no record names. Then pauses payments, because the node no longer
/// knows its deals. That is the first transaction of the records, so no node starts on an interrupted repair.
result<cid> keep_orphaned_data(const std::filesystem::path& data, const std::shared_ptr<records::record_store>& store,
                               const std::shared_ptr<block_store>& blocks);

} // namespace weir
