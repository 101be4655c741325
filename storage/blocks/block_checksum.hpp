#pragma once
// A fast checksum that stands in for the hash when a packed block is read (docs/internals/blocks-and-pieces.md).
#include "messages/types/bytes.hpp"

#include <array>

namespace weir {

using block_checksum = std::array<std::uint8_t, 16>;
/// The program supplies it, so that this library does not depend on one. It must depend on the multihash too.
using block_checksum_function = block_checksum (*)(bytes_view multihash, bytes_view block);

/// Hashing a smaller block takes about as long as looking up a checksum.
inline constexpr std::size_t min_checksummed_block = 16 << 10;

} // namespace weir
