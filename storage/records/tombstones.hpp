#pragma once
// Deletions in the journal of a cluster whose keys have been erased.
//
// A member that replays another's journal may still have the record, so the deletion must stay. It stays as a
// *tombstone*, which names the record by the SHA-256 of its key. A tombstone has the form of a deletion in the table
// cluster-state, where it changes nothing.
#include "storage/records/reader.hpp"

namespace weir::records {

mutation tombstone_of(const mutation& deletion);
/// Adds a deletion for each tombstone whose record is in `state` or is written by `entries`. Reads the whole table of
/// each such record.
status resolve_tombstones(const reader& state, std::vector<committed>& entries);

} // namespace weir::records
