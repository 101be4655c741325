#pragma once
// Remembers which servers have asked for a pause with Retry-After. Thread-safe.
#include "adapters/http/message.hpp"

#include <chrono>
#include <functional>
#include <map>
#include <mutex>

namespace weir::http {

class retry_after_gate {
public:
  using clock = std::function<std::chrono::steady_clock::time_point()>;
  /// A longer pause is shortened to this.
  static constexpr std::chrono::seconds max_pause{3600};
  /// Beyond this, the pause that ends first is forgotten.
  static constexpr std::size_t max_origins = 4096;

  explicit retry_after_gate(clock now = std::chrono::steady_clock::now) : now_{std::move(now)} {}

  /// Starts a pause for the URL's origin if the response is an error with a Retry-After.
  void note(std::string_view url, int http_status, const headers& fields);
  /// Rounded up. Zero if a request may be sent.
  std::chrono::seconds remaining(std::string_view url) const;

private:
  clock now_;
  mutable std::mutex mutex_;
  std::map<std::string, std::chrono::steady_clock::time_point> paused_until_;
};

} // namespace weir::http
