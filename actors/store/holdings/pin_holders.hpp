#pragma once
// Pins as holders of blocks in the ledger: beside contents, under names of their own.
#include "actors/store/holdings/ledger.hpp"

namespace weir {

inline bool is_pin(const content_id& holder) {
  return holder.value.starts_with(pin_holder_prefix);
}
/// "content 5f1c…" or "the pin of bafy… by local", for the log.
std::string holder_text(const content_id& holder);

/// All of them; any thread.
result<std::vector<content_id>> pin_holders(const records::record_store& records);

/// The contents and pins that hold a block, in key order after `after` (empty: from the start). Any thread.
result<std::vector<content_id>> holders_of_block(const records::record_store& records, const cid& block,
                                                 const content_id& after, std::size_t limit);
/// Whether the holder has any block. Any thread.
result<bool> holds_blocks(const records::record_store& records, const content_id& holder);
/// The pin that a holder stands for. Empty while that pin is being made or removed. Any thread.
result<std::optional<pin>> pin_of_holder(const records::record_store& records, const content_id& holder);

} // namespace weir
