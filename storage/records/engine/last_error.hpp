#pragma once
// The outcome of the last attempt at something, for other threads to read (internal to storage/records).
#include "messages/types/result.hpp"

#include <atomic>
#include <mutex>

namespace weir::records {

class last_error {
public:
  /// Takes no lock for a success that follows a success.
  void set(const status& outcome) {
    if (outcome && !has_error_)
      return;
    const std::lock_guard lock{mutex_};
    outcome_ = outcome;
    has_error_ = !outcome;
  }

  status get() const {
    if (!has_error_)
      return {};
    const std::lock_guard lock{mutex_};
    return outcome_;
  }

private:
  std::atomic<bool> has_error_{false};
  mutable std::mutex mutex_;
  status outcome_;
};

} // namespace weir::records
