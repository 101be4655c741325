#pragma once
// A block checksum for tests of the storage library, which has none of its own.
#include "storage/blocks/block_checksum.hpp"
#include "storage/support/checksum.hpp"

#include <bit>

namespace weir::test {

inline block_checksum crc_checksum(bytes_view multihash, bytes_view block) {
  return std::bit_cast<block_checksum>(std::array<std::uint64_t, 2>{crc32c(multihash), crc32c(block)});
}

} // namespace weir::test
