#pragma once
// Shows the conditions that are due as desktop notifications, one at a time and on the pool. A failure is no condition,
// because the user may not have logged in yet: the notification stays due, and is tried again.
#include "actors/health/conditions/condition_history.hpp"
#include "actors/health/signals/notification_schedule.hpp"
#include "actors/support/service/service.hpp"

#include <chrono>
#include <functional>
#include <string>
#include <vector>

namespace weir::health {

class desktop_notifier {
public:
  /// `owner` runs this object. `on_shown` is called when `schedule`, which outlives it, has changed outside a review.
  desktop_notifier(service& owner, notification_schedule& schedule, std::chrono::milliseconds retry_delay,
                   std::function<void()> on_shown);
  void stop() { is_stopped_ = true; }

  void on_review(const std::vector<condition>& all, const std::vector<condition_change>& changes,
                 const condition_history& history, const calendar_time& now);
  /// Whether a notification is due and not shown yet.
  bool is_waiting() const { return is_busy_; }
  /// Tries once, apart from the schedule.
  task<nothing> show(notification text);
  /// Of the last attempt, whether a test or not; unset before the first.
  const std::optional<status>& last_outcome() const { return last_outcome_; }

private:
  void show_next();
  void finish(const result<nothing>& outcome);

  service& owner_;
  notification_schedule& schedule_;
  std::chrono::milliseconds retry_delay_;
  std::function<void()> on_shown_;
  std::vector<condition> alerted_; ///< at the last review
  calendar_time now_;
  std::string showing_; ///< the id of the condition that is being shown, unless that has changed meanwhile
  std::string last_failure_;
  std::optional<status> last_outcome_;
  bool is_busy_ = false, is_stopped_ = false;
};

} // namespace weir::health
