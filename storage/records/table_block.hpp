#pragma once
// A check of LevelDB's table blocks (internal to storage/records).
//
// To save the intact records of a damaged block, the store reads it without LevelDB's checksum. LevelDB reports most
// malformed entries as corruption, but it aborts on a key that is shorter than its 8-byte sequence number.
#include "messages/types/bytes.hpp"

namespace weir::records {

/// Whether `stored`, a block with its 5-byte trailer, fails its checksum and has an entry with such a key.
bool has_truncated_key(bytes_view stored);

} // namespace weir::records
