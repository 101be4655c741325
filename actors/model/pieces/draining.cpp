#include "actors/model/pieces/draining.hpp"

#include <algorithm>

namespace weir::draining {

std::vector<bool> choose(std::span<const share> shares, std::uint64_t full_piece) {
  std::vector<bool> drains(shares.size());
  std::vector<std::size_t> small;
  for (std::size_t i = 0; i < shares.size(); ++i) {
    drains[i] = is_little_of(shares[i].taken, shares[i].length);
    if (!drains[i] && !always_stays(shares[i], full_piece))
      small.push_back(i);
  }
  if (small.size() <= max_small_shares)
    return drains;
  std::ranges::stable_sort(small, {}, [shares](std::size_t i) { return shares[i].bytes; });
  small.resize(small.size() - max_small_shares / 2);
  std::uint64_t gathered = 0;
  for (const auto i : small) {
    gathered += shares[i].bytes;
    drains[i] = gathered <= full_piece;
  }
  return drains;
}

} // namespace weir::draining
