#pragma once
// The node's link to providers, as all threads see it: the upload limit, and what the transfer queue has published.
#include "messages/support/rate_limiter.hpp"

namespace weir {

struct transfer_backlog {
  std::uint64_t bytes_left = 0;
  std::uint64_t rate = 0; ///< bytes a second at present
  std::uint64_t running = 0, waiting = 0;
};

class uplink {
public:
  explicit uplink(std::uint64_t limit) { limiter_.set_limit(limit); }

  /// Every byte for a provider is charged here.
  rate_limiter& limiter() { return limiter_; }

  /// The bytes a second that the link carries within its limit; 0 if neither is known.
  std::uint64_t rate() const {
    const std::lock_guard lock{mutex_};
    const auto limit = limiter_.limit();
    return limit != 0 && (measured_ == 0 || limit < measured_) ? limit : measured_;
  }
  transfer_backlog backlog() const {
    const std::lock_guard lock{mutex_};
    return backlog_;
  }

  void publish(std::uint64_t measured_rate, const transfer_backlog& backlog) {
    const std::lock_guard lock{mutex_};
    measured_ = measured_rate;
    backlog_ = backlog;
  }

private:
  rate_limiter limiter_;
  mutable std::mutex mutex_;
  std::uint64_t measured_ = 0;
  transfer_backlog backlog_;
};

} // namespace weir
