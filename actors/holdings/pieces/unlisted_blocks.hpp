#pragma once
#include "actors/holdings/holdings.hpp"
#include "actors/holdings/pieces/block_index.hpp"

namespace weir {

/// Whether neither the ledger nor the block index has the block. That is true of garbage, and of the name list, block
/// offsets and catalog part of an encrypted piece. False if a table cannot be read.
inline bool is_unlisted_block(const std::shared_ptr<records::record_store>& records, const cid& block) {
  // The ledger comes first: a block leaves it only after its piece is indexed.
  if (is_block_held(*records, block.multihash()).value_or(true))
    return false;
  const auto places = block_index{records}.find(block);
  return places && places->empty();
}

} // namespace weir
