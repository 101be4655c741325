#pragma once
// How much of a piece a market provider downloads.
#include "messages/types/records.hpp"

#include <algorithm>

namespace weir {

/// Curio and Boost add the zeros at the end of a piece themselves. Curio refuses a transfer that would fit a smaller
/// piece, and a proposal does not show which of the two receives it, so more than half of the piece is always sent. An
/// aggregate ends with its index, and is sent whole.
inline std::uint64_t transfer_size_for(std::uint64_t padded_size, std::uint64_t payload_size, bool is_aggregate) {
  const auto whole = padded_size / 128 * 127;
  return is_aggregate || padded_size <= 128 ? whole : std::clamp(payload_size, whole / 2 + 1, whole);
}

/// Whether the piece is known to be one CAR that only zeros follow.
inline bool is_one_car(const piece& p) {
  return p.segments == 1 && p.payload_size != 0;
}

inline std::uint64_t transfer_size_of(const piece& p) {
  return transfer_size_for(p.padded_size, p.payload_size, !is_one_car(p));
}

} // namespace weir
