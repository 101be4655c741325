#pragma once
// Block references of one holder in the ledger. Any thread may use these functions.
#include "storage/records/store.hpp"

namespace weir {

result<bool> holds_block(const records::record_store& records, const content_id& holder, const cid& block);
/// Whether any holder has a reference. An error instead of "no" while the references are incomplete or the records are
/// known to be damaged.
result<bool> is_block_held(const records::record_store& records, bytes_view multihash);

/// Hands all references of `from` to `to`. No block is without a reference in between. Not synced.
status move_holdings(records::record_store& records, const content_id& from, const content_id& to);

} // namespace weir
