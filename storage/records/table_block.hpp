#pragma once
// A check of LevelDB's table blocks (internal to storage/records).
//
// LevelDB reports most malformed entries of a block as corruption, but it aborts on a key that is shorter than its
// 8-byte sequence number. This matters only to a program that reads blocks without their checksums.
#include "messages/types/bytes.hpp"

namespace weir::records {

/// Whether `stored`, a block with its 5-byte trailer, fails its checksum and has an entry with such a key.
bool has_truncated_key(bytes_view stored);

} // namespace weir::records
