#pragma once
// The frame that precedes each content in a dense CAR. A proof shows whole groups of 127 bytes, so with this frame
// between two contents, the proof of one shows no byte of the other.
#include "messages/types/cid.hpp"
#include "storage/pieces/piece_tree.hpp"

namespace weir {

inline constexpr std::uint64_t car_spacer_size = quad_payload;
inline constexpr std::size_t car_spacer_zeros = 61;

/// An identity CID, so that no index or block store keeps its block.
inline cid car_spacer_cid() {
  return cid::v1(codec::raw, hash_code::identity, bytes(car_spacer_zeros));
}

} // namespace weir
