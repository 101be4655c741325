#pragma once
// An upper bound for LevelDB iterators, which have none (internal to storage/records).
//
// Seek and Next skip deleted rows until they reach a live one, however far beyond the scanned prefix that is. After
// n deletions each scan of a short prefix can therefore cost n steps. LevelDB recognises a deleted row by comparing
// its key with that of the deletion marker before it. While a `scan_bound` exists, `key_comparator` reports equal keys
// beyond the prefix as different, on that thread only. The iterator then stops at the first such row, and the caller
// discards it because it lacks the prefix. Keys with the prefix always compare exactly, so results do not change.
#include <leveldb/comparator.h>

#include <string_view>

namespace weir::records {

/// Bytewise order, under the name of LevelDB's own comparator: databases written with either open with both.
const leveldb::Comparator* key_comparator();

/// Keep it only for the duration of one Seek or Next. `prefix` must outlive it.
class scan_bound {
public:
  explicit scan_bound(std::string_view prefix);
  ~scan_bound();
  scan_bound(const scan_bound&) = delete;
  scan_bound& operator=(const scan_bound&) = delete;
};

} // namespace weir::records
