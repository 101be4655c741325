#pragma once
#include "storage/blocks/block_checksum.hpp"

#include <bit>

#include <xxhash.h>
#if defined(__x86_64__) && __has_include(<xxh_x86dispatch.h>)
#include <xxh_x86dispatch.h> // uses the widest vectors of the processor
#endif

namespace weir {

/// XXH3-128 in big-endian order, seeded with the XXH3-64 of the multihash.
inline block_checksum xxh3_checksum(bytes_view multihash, bytes_view block) {
  const auto seed = XXH3_64bits(multihash.data(), multihash.size());
  XXH128_canonical_t sum;
  XXH128_canonicalFromHash(&sum, XXH3_128bits_withSeed(block.data(), block.size(), seed));
  return std::bit_cast<block_checksum>(sum);
}

} // namespace weir
