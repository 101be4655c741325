#pragma once
// The bytes of an owner's unpinned blocks (unpinned.hpp). A block counts while the ledger holds it as unpinned and no
// pin of the owner contains it. The operator's blocks are not counted. Any thread may call these functions.
#include "actors/store/holdings/ledger.hpp"

namespace weir {

/// What a user may have in unpinned blocks, unless less of its quota is left.
inline constexpr std::uint64_t max_unpinned_bytes = 32ULL << 30;

result<std::uint64_t> unpinned_bytes(const records::record_store& records, const owner_id& owner);

/// Counts a block that `holder` is about to hold. errc::disk_full if it does not fit in the quota, or takes the owner's
/// unpinned blocks beyond `max_bytes`. errc::forbidden for a deleted user.
status admit_unpinned(records::record_store& records, const content_id& holder, const cid& block, std::uint64_t size,
                      std::uint64_t max_bytes);
/// Stops counting those of `blocks`, or of all blocks if it is empty, that the ledger no longer holds for the owner.
status forget_released(records::record_store& records, const owner_id& owner, const std::vector<cid>& blocks = {});

/// Call the first after the pin with the ledger holder `pin` is made, and the second before its blocks are released.
status uncount_pinned(records::record_store& records, const owner_id& owner, const content_id& pin);
status count_unpinned_again(records::record_store& records, block_ledger& ledger, const owner_id& owner,
                            const content_id& pin);

/// Counts the unpinned blocks that an older version has left.
status count_older_unpinned(records::record_store& records, block_ledger& ledger);

} // namespace weir
