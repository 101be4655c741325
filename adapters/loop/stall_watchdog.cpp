#include "adapters/loop/stall_watchdog.hpp"

#include <condition_variable>
#include <utility>

namespace weir::loop {

stall_watchdog& stall_watchdog::of_process() {
  static auto* const watchdog = new stall_watchdog; // never destroyed, because a static loop may stop later
  return *watchdog;
}

std::vector<std::string> stall_watchdog::check() {
  std::vector<std::string> warnings;
  const std::lock_guard lock{mutex_};
  for (auto* loop : loops_) {
    loop->checks_until_report_ -= loop->checks_until_report_ > 0 ? 1 : 0;
    if (!loop->is_asked_.exchange(true)) {
      loop->missed_checks_ = 0;
      loop->wake_();
    } else if (++loop->missed_checks_ >= stall_checks && loop->checks_until_report_ == 0) {
      loop->checks_until_report_ = report_checks;
      auto& text = warnings.emplace_back("the event loop '" + loop->name_ + "' has been blocked for "
                                         + std::to_string((interval * loop->missed_checks_).count()) + " ms");
      if (const auto others = std::exchange(loop->unreported_stalls_, 0); others > 0)
        text += "; other stalls since the last warning: " + std::to_string(others);
    } else if (loop->missed_checks_ == stall_checks) {
      ++loop->unreported_stalls_;
    }
  }
  return warnings;
}

std::jthread stall_watchdog::start(std::function<void(const std::string&)> warn) {
  return std::jthread{[this, warn = std::move(warn)](const std::stop_token& stop) {
    std::mutex mutex;
    std::condition_variable_any stopped;
    std::unique_lock lock{mutex};
    while (!stopped.wait_for(lock, stop, interval, [&stop] { return stop.stop_requested(); }))
      for (const auto& warning : check())
        warn(warning);
  }};
}

stall_watch::stall_watch(std::string name, std::function<void()> wake, stall_watchdog& watchdog)
    : name_{std::move(name)}, wake_{std::move(wake)}, watchdog_{watchdog} {
  const std::lock_guard lock{watchdog_.mutex_};
  watchdog_.loops_.push_back(this);
}

stall_watch::~stall_watch() {
  const std::lock_guard lock{watchdog_.mutex_};
  std::erase(watchdog_.loops_, this);
}

} // namespace weir::loop
