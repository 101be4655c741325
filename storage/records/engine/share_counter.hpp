#pragma once
// Keeps the counts that each collection has of groups and loose contents (internal to storage/records).
#include "storage/records/derived_indexes.hpp"

namespace weir::records {

/// The rows of table_id::usage that the changes call for.
result<std::vector<mutation>> derive_share_rows(const reader& before, const record_changes& changes);

/// Counts up to `limit` entries and versions that are not counted yet, and returns the rows to write, which include
/// the new progress. The result is empty once all are counted.
result<std::vector<mutation>> count_next_shares(const reader& state, std::size_t limit);

} // namespace weir::records
