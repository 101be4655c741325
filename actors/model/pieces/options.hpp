#pragma once
// Sizes of pieces that the operator can set; padded bytes, powers of two.
#include <cstdint>
#include <functional>

namespace weir {

struct piece_options {
  std::uint64_t max_piece = 32ull << 30;
  std::uint64_t min_piece = 256; ///< besides what the providers ask for
  /// On a real network: pack only after the first asks, and keep to the providers' maximum as well as their minimum.
  bool follow_asks = false;
  bool approve_padding = false; ///< a piece that is mostly padding waits for the operator
  bool dense = false;           ///< only the payload is paid for, so a plain piece is one CAR and not an aggregate
  /// Returns the bytes a second that the node can send, or 0 if that is not known. May be null.
  std::function<std::uint64_t()> link_rate{};
  bool may_overflow = false; ///< contents that would double a piece may wait for the next bucket
};

} // namespace weir
