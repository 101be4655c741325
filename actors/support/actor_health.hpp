#pragma once
// The queue and the errors of an actor that is not a service, for `weir debug services` and `weir doctor`. The tree
// gives one to each actor as `domain::health()`, and the actor's workers share it. Any thread may use it.
#include "messages/types/ids.hpp"
#include "messages/types/result.hpp"

#include <atomic>
#include <chrono>
#include <functional>
#include <map>
#include <mutex>

namespace weir {

class actor_health {
public:
  /// Some work is never repeated, so a failure stops counting after this time.
  static constexpr std::chrono::milliseconds failure_lifetime = std::chrono::hours{1};
  static constexpr std::size_t max_failures = 100;

  struct summary {
    bool running = false;
    std::uint64_t queued = 0, failing = 0;
    std::string last_error;
    unix_ms last_error_time;
  };

  actor_health() = default;
  actor_health(std::string name, std::function<unix_ms()> wall) : name_{std::move(name)}, wall_{std::move(wall)} {}

  const std::string& name() const { return name_; }
  summary summarize() const;

  void on_start() { ++incarnations_; }
  void on_exit();
  /// Sets the number of items that wait or are in progress.
  void set_queued(std::size_t count) { queued_ = count; }

  /// Reports an outcome of the node's own work. An error is logged after `what`, such as "cannot read the open jobs",
  /// and counts as failing until a success is reported with the same `what`.
  void report(std::string_view what, const status& outcome);
  /// Logs an error that a caller or an owner is told about. It becomes the last error, and does not count as failing.
  /// The same error is logged at most once a minute.
  void log_error(std::string_view what, const error& e);

private:
  std::string name_ = "actor";
  std::function<unix_ms()> wall_ = [] { return unix_ms{}; };
  std::atomic<int> incarnations_{0}; ///< one that was killed can outlive the start of the next
  std::atomic<std::uint64_t> queued_{0};
  mutable std::mutex mutex_;
  std::map<std::string, unix_ms, std::less<>> failures_;
  std::string last_error_;
  unix_ms last_error_time_, logged_time_;
};

} // namespace weir
