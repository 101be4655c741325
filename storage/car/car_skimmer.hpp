#pragma once
// Finds the blocks of a CARv1 that can be read only in ranges, such as one inside a provider's piece. It skips from one
// frame's header to the next, so large blocks are neither downloaded nor verified.
#include "messages/types/cid.hpp"
#include "messages/types/result.hpp"

#include <algorithm>
#include <vector>

namespace weir {

class car_skimmer {
public:
  struct block_range {
    cid block;
    std::uint64_t offset = 0, length = 0; ///< of the block's own bytes
  };

  /// The CAR is this range of a larger file. Zeros may follow its last frame.
  car_skimmer(std::uint64_t offset, std::uint64_t length) : next_{offset}, end_{offset + length} {}

  bool done() const { return next_ >= end_; }
  /// The range to read next, at most 256 KiB.
  std::uint64_t offset() const { return next_; }
  std::uint32_t length() const { return static_cast<std::uint32_t>(std::min(window_, end_ - next_)); }

  /// Takes the bytes of that range, and returns the blocks whose frames begin in it. errc::malformed.
  result<std::vector<block_range>> feed(bytes_view data);

private:
  static constexpr std::uint64_t min_window = 4 << 10, max_window = 256 << 10;

  std::uint64_t next_, end_;
  std::uint64_t window_ = max_window;
  bool past_header_ = false;
};

} // namespace weir
