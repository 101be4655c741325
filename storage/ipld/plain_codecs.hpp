#pragma once
// The multicodec numbers of plain CBOR and plain JSON. Blocks of these codecs have no links.
#include <cstdint>

namespace weir::codec {

inline constexpr std::uint64_t cbor = 0x51;
inline constexpr std::uint64_t json = 0x0200;

} // namespace weir::codec
