#include "node/cli/collections/sync/sync_target.hpp"

#include "messages/support/retry.hpp"
#include "node/cli/transient_errors.hpp"
#include "node/support/problem.hpp"

#include <thread>

namespace weir::cli::folder_sync {

bool is_outage(const error& e) {
  return is_transient(e) || (e.code == errc::protocol && !json::is_foreign_refusal(e));
}

status sync_target::with_retries(const std::function<status()>& attempt) const {
  constexpr retry_policy pauses{.first = std::chrono::milliseconds{250}, .max = std::chrono::seconds{8}};
  constexpr unsigned max_timeouts = 3; // each can take a quarter of an hour
  std::chrono::milliseconds paused{};
  for (unsigned failures = 1, timeouts = 0;; ++failures) {
    auto outcome = attempt();
    if (outcome || !is_outage(outcome.error()) || paused >= retry_for)
      return outcome;
    timeouts += outcome.error().code == errc::timeout ? 1 : 0;
    if (timeouts == max_timeouts)
      return outcome;
    const auto pause = pauses.delay_after(failures);
    std::this_thread::sleep_for(pause);
    paused += pause;
  }
}

} // namespace weir::cli::folder_sync
