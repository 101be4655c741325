#pragma once
// The steps between the first and the last `complete_bucket` of a large bucket.
#include "actors/buckets/processor.hpp"

namespace weir {

/// Places the next waiting contents like `complete_bucket`, but reads only the placements from `next` on, and advances
/// `next`. Returns an empty transaction if too few are left. `complete_bucket` then reads all of them and so also finds
/// those that were skipped, for example because a commit failed.
result<transaction_builder> place_next_contents(const records::reader& state, const bucket_id& id,
                                                const built_pieces& built, std::size_t& next, epoch now, unix_ms time);

} // namespace weir
