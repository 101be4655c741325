#pragma once
// Keeps several streams together below a rate. They get their bytes in the order in which they ask. Thread-safe.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <mutex>

namespace weir {

class rate_limiter {
public:
  using clock = std::chrono::steady_clock;
  /// Below this many bytes a second, the streams would pause long enough for their peers to time out.
  static constexpr std::uint64_t min_limit = 32 << 10;
  /// An idle limiter saves up the bytes of this much time, which makes up for late timers.
  static constexpr std::chrono::milliseconds max_burst{100};

  /// In bytes a second; 0 is no limit.
  void set_limit(std::uint64_t limit) {
    const std::lock_guard lock{mutex_};
    limit_ = limit;
  }
  std::uint64_t limit() const {
    const std::lock_guard lock{mutex_};
    return limit_;
  }

  /// Charges the bytes, and returns how long the caller must wait before it moves them.
  std::chrono::milliseconds take(std::uint64_t size, clock::time_point now = clock::now()) {
    const std::lock_guard lock{mutex_};
    if (limit_ == 0)
      return {};
    const std::chrono::duration<double> cost{static_cast<double>(size) / static_cast<double>(limit_)};
    paid_until_ = std::max(paid_until_, now - max_burst) + std::chrono::round<clock::duration>(cost);
    return std::chrono::floor<std::chrono::milliseconds>(std::max(paid_until_, now) - now);
  }

private:
  mutable std::mutex mutex_;
  std::uint64_t limit_ = 0;
  clock::time_point paid_until_ = clock::time_point::min();
};

} // namespace weir
