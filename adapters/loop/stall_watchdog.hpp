#pragma once
// Finds event loops that are blocked. The watchdog wakes each loop at every check, and the loop answers in its next
// turn. It counts checks and reads no clock, so a process that was suspended as a whole reports nothing.
#include <atomic>
#include <chrono>
#include <functional>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

namespace weir::loop {

class stall_watch;

class stall_watchdog {
public:
  static constexpr std::chrono::milliseconds interval{500};
  /// A loop has stalled when it has not answered for this many checks.
  static constexpr unsigned stall_checks = 2;
  /// A loop is reported at most once in this many checks.
  static constexpr unsigned report_checks = 120;

  /// The watchdog of every `uv_loop`. It does nothing until it is started.
  static stall_watchdog& of_process();

  /// Returns a warning for each loop that is due to be reported.
  std::vector<std::string> check();
  /// Checks at every interval, until the returned thread is destroyed.
  [[nodiscard]] std::jthread start(std::function<void(const std::string&)> warn);

private:
  friend stall_watch;

  std::mutex mutex_;
  std::vector<stall_watch*> loops_;
};

/// Has a loop watched for as long as it lives.
class stall_watch {
public:
  /// `wake` is called on the watchdog's thread. It must make the loop call `answer`, and must not block.
  stall_watch(std::string name, std::function<void()> wake, stall_watchdog& watchdog = stall_watchdog::of_process());
  stall_watch(const stall_watch&) = delete;
  stall_watch& operator=(const stall_watch&) = delete;
  ~stall_watch();

  void answer() { is_asked_ = false; }

private:
  friend stall_watchdog;

  std::string name_;
  std::function<void()> wake_;
  stall_watchdog& watchdog_;
  std::atomic<bool> is_asked_{false};
  // The watchdog's mutex guards the rest.
  unsigned missed_checks_ = 0, checks_until_report_ = 0, unreported_stalls_ = 0;
};

} // namespace weir::loop
