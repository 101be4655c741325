#pragma once
// Curio's block for a client that keeps adding pieces to a missing or ended set: five times in a minute block it for
// five minutes. Every client of the devnet has the same address, so there is one count.
#include <cstdint>

namespace weir::devnet {

/// Times are in seconds.
class offence_throttle {
public:
  void record(std::int64_t now) {
    ++total_;
    if (hits_ == 0 || now - window_start_ >= window) {
      hits_ = 0;
      window_start_ = now;
    }
    if (++hits_ < max_hits)
      return;
    hits_ = 0;
    blocked_until_ = now + block;
  }
  void block_until(std::int64_t time) { blocked_until_ = time; }
  /// 0 if the client is not blocked.
  std::int64_t remaining_block(std::int64_t now) const { return blocked_until_ > now ? blocked_until_ - now : 0; }
  std::uint64_t total() const { return total_; }

private:
  static constexpr std::int64_t max_hits = 5, window = 60, block = 300;

  std::int64_t hits_ = 0, window_start_ = 0, blocked_until_ = 0;
  std::uint64_t total_ = 0;
};

} // namespace weir::devnet
