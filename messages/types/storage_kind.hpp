#pragma once
// The two kinds of storage: sealed market deals, and Warm Storage, which is rented and proven daily.
#include <cstdint>

namespace weir {

enum class deal_kind : std::uint8_t { market, warm };

/// The nearest choice other than `inherit` applies, in this order: the content's, its collection's, its bucket's, the
/// node's. The default is the market.
enum class storage_choice : std::uint8_t { inherit, market, warm };

constexpr storage_choice first_choice(storage_choice nearer, storage_choice farther) {
  return nearer != storage_choice::inherit ? nearer : farther;
}

inline constexpr std::uint32_t default_warm_copies = 2;
/// Padded bytes.
inline constexpr std::uint64_t max_warm_piece = 1ULL << 30;

} // namespace weir
