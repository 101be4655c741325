#include "node/cli/support/room_waiter.hpp"

#include "actors/model/contents/disk_wait.hpp"
#include "messages/support/retry.hpp"

#include <thread>
#include <utility>

namespace weir::cli {

status room_waiter::run(const std::function<status()>& attempt) {
  constexpr retry_policy pauses{.first = std::chrono::milliseconds{100}, .max = std::chrono::seconds{5}};
  constexpr unsigned longest_pause_after = 16;
  constexpr std::chrono::seconds reminder_interval{30};
  for (unsigned failures = 1;; failures = std::min(failures + 1, longest_pause_after)) {
    auto outcome = attempt();
    if (outcome || !is_disk_wait(outcome.error()))
      return outcome;
    const auto now = std::chrono::steady_clock::now();
    if (const std::lock_guard guard{mutex_}; std::exchange(shown_, outcome.error().message) != outcome.error().message
                                             || now - shown_at_ > reminder_interval) {
      shown_at_ = now;
      show_("Waiting. " + shown_);
    }
    std::this_thread::sleep_for(pauses.delay_after(failures));
  }
}

} // namespace weir::cli
