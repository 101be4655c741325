#pragma once
// Keeps the values of contents and placements in the order in which they were written (internal to storage/records).
//
// Their keys start with a random id, and LevelDB rewrites a row with a random key at every compaction of its level. So
// such a row holds only a reference: revision 0, then the real revision and a slot. The value is stored under those two
// numbers, where later writes never overlap it. A before-image takes over the reference instead of copying the value.
// Rows that an older version, a backup or a state copy has written hold their value themselves.
#include "storage/records/format/layout.hpp"

namespace leveldb {
class Snapshot;
}

namespace weir::records {

class engine;

inline bool has_ordered_values(table_id table) {
  return table == table_id::contents || table == table_id::placements;
}

struct value_reference {
  revision rev;
  std::uint32_t slot = 0; ///< the position of the mutation in its transaction, from 1

  /// Nothing if the row holds its value, or is invalid.
  static std::optional<value_reference> in(table_id table, const layout::record_view& row);
  /// What follows revision 0 in the row.
  std::string encoded() const;
  /// The key of the value in LevelDB.
  std::string place() const;
};

struct resolved_row {
  raw_record record;
  std::uint32_t slot = 0; ///< 0 if the row holds its value
};

/// Reads the value of a record's row or before-image. errc::corrupt names the record.
result<resolved_row> resolve_row(engine& source, const leveldb::Snapshot* at, table_id table, std::string_view key,
                                 const layout::record_view& row);

} // namespace weir::records
