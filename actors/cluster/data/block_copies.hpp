#pragma once
// Fetches, checks and releases this member's blocks of a content or of a batch. The functions block.
#include "actors/model/replicas/replicas.hpp"
#include "actors/store/holdings/ledger.hpp"
#include "actors/support/domain.hpp"

namespace weir::cluster {

result<replica_size> fetch_block_copy(const domain& d, block_ledger& ledger, const fetch_replica& request);
status check_block_copy(const domain& d, block_ledger& ledger, const check_replica& request);
status release_block_copy(const domain& d, block_ledger& ledger, const object_id& object);

/// Releases the blocks of those contents that the gate permits and that no object other than `releasing` replicates.
status release_member_blocks(const domain& d, block_ledger& ledger, std::span<const content_id> ids,
                             const object_id& releasing = {});

} // namespace weir::cluster
