#pragma once
// Counts the bytes that arrive from providers, while their requests are still running. The fetcher adds to it.
// Comparing one provider with all of them tells a slow provider from a slow link of our own. It also keeps
// them all to the download limit.
#include "messages/support/rate_limiter.hpp"
#include "messages/types/address.hpp"

#include <map>
#include <mutex>
#include <set>

namespace weir {

/// Bytes from some providers, and from all.
struct download_counts {
  std::uint64_t own = 0, total = 0;
  rate_limiter::clock::time_point read_at{}, held_until{};
  bool was_held = false; ///< in a difference: the download limit has paused one of their requests

  download_counts since(const download_counts& earlier) const {
    return {own - earlier.own, total - earlier.total, read_at, held_until, held_until > earlier.read_at};
  }
  /// Whether these providers sent nothing, or less than the share of one connection when all are in use.
  bool is_stalled() const { return !was_held && own * 64 <= total; }
};

/// Any thread.
class download_meter {
public:
  /// There is one meter, because everything in the process shares the link.
  static download_meter& of_process() {
    static download_meter meter;
    return meter;
  }

  /// In bytes a second; 0 is no limit.
  void set_limit(std::uint64_t limit) { limiter_.set_limit(limit); }

  /// Counts the bytes, and returns how long their request must pause to keep the limit.
  std::chrono::milliseconds add(const address& provider, std::uint64_t size) {
    const auto wait = limiter_.take(size);
    const std::lock_guard lock{mutex_};
    auto& counts = by_provider_[provider];
    counts.own += size;
    if (wait.count() > 0)
      counts.held_until = rate_limiter::clock::now() + wait;
    total_ += size;
    return wait;
  }

  /// The time to allow for a range that would get `timeout` without a limit, and shares the limit with all others.
  std::chrono::milliseconds allow_for_limit(std::chrono::milliseconds timeout) const {
    constexpr std::uint64_t bytes_in_flight = 128 << 20;
    const auto limit = limiter_.limit();
    return timeout + std::chrono::seconds{limit == 0 ? 0 : static_cast<std::int64_t>(bytes_in_flight / limit)};
  }

  download_counts read(const std::set<address>& providers) const {
    const std::lock_guard lock{mutex_};
    download_counts counts{0, total_, rate_limiter::clock::now()};
    for (const auto& provider : providers)
      if (const auto found = by_provider_.find(provider); found != by_provider_.end()) {
        counts.own += found->second.own;
        counts.held_until = std::max(counts.held_until, found->second.held_until);
      }
    return counts;
  }

private:
  mutable std::mutex mutex_;
  rate_limiter limiter_;
  std::map<address, download_counts> by_provider_;
  std::uint64_t total_ = 0;
};

} // namespace weir
