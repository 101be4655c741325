#pragma once
// The multicodec numbers of plain CBOR and plain JSON. Blocks of these codecs have no links.
#include "messages/types/cid.hpp"

#include <cstdint>

namespace weir::codec {

inline constexpr std::uint64_t cbor = 0x51;
inline constexpr std::uint64_t json = 0x0200;

/// Whether blocks of this codec never have links. The walks and the path resolvers all follow this one rule, because a
/// link that only a resolver sees would lead past the access check.
constexpr bool is_leaf(std::uint64_t code) {
  return code == raw || code == cbor || code == json;
}

} // namespace weir::codec
