#pragma once
// Makes and removes markers. A marker is alone in a bucket that is closed from the start, and the part is attached when
// that bucket is packed. So budget, approval, checks, repair and renewal treat the catalog like any other data.
#include "actors/store/holdings/ledger.hpp"
#include "actors/support/domain.hpp"
#include "actors/support/release_permit.hpp"

namespace weir::recovery {

/// The `bucket_name` of a marker whose part has to be a base.
inline constexpr const char* base_marker_bucket = "weir-catalog-base";

/// Stores the marker's block, as an unfinished upload, and returns its record. It blocks.
result<content> store_marker_block(block_ledger& ledger, const content_id& id, std::uint32_t copies, epoch now,
                                   unix_ms time);

/// Records the marker and its bucket, unless it exists. For `has_bucket_data`, see `terms_of_marker`.
result<transaction_builder> record_marker(const domain& d, const records::reader& state, content marker,
                                          const bucket_id& id, bool has_bucket_data);

/// Its deals run until they end, and are not renewed.
result<transaction_builder> remove_marker(const release_permit& permit, const records::reader& state,
                                          const content_id& id, epoch now, unix_ms time);

} // namespace weir::recovery
