#pragma once
// Repeats a request of `weir sync` or `weir add` while the node is making room on its disk. Thread-safe.
#include "messages/types/result.hpp"

#include <chrono>
#include <functional>
#include <mutex>

namespace weir::cli {

class room_waiter {
public:
  /// `show` gets the reason for a wait when it changes, and again twice a minute.
  explicit room_waiter(std::function<void(const std::string&)> show) : show_{std::move(show)} {}

  /// Has no time limit: the node answers with another error as soon as it expects no more room.
  status run(const std::function<status()>& attempt);

private:
  std::function<void(const std::string&)> show_;
  std::mutex mutex_;
  std::string shown_;
  std::chrono::steady_clock::time_point shown_at_;
};

} // namespace weir::cli
