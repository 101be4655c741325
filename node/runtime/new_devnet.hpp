#pragma once
// What tells a new devnet from all others. Its people and providers come from
// a seed that is the same for most, and a data folder belongs to one chain.
#include "node/support/wall_clock.hpp"

#include <random>

namespace weir {

/// When it begins, seconds since 1970: now.
inline std::int64_t new_genesis_time() {
  return wall_clock().value / 1000;
}

/// Gives two devnets that begin in the same second different genesis blocks.
inline std::uint64_t new_genesis_salt() {
  std::random_device random;
  return std::uniform_int_distribution<std::uint64_t>{1}(random);
}

} // namespace weir
