#include "actors/health/signals/desktop_notifier.hpp"

#include "messages/support/log.hpp"

#include <utility>

namespace weir::health {

desktop_notifier::desktop_notifier(service& owner, notification_schedule& schedule,
                                   std::chrono::milliseconds retry_delay, std::function<void()> on_shown)
    : owner_{owner}, schedule_{schedule}, retry_delay_{retry_delay}, on_shown_{std::move(on_shown)} {}

void desktop_notifier::on_review(const std::vector<condition>& all, const std::vector<condition_change>& changes,
                                 const condition_history& history, const calendar_time& now) {
  for (const auto& change : changes) {
    schedule_.forget(change.id);
    if (change.id == showing_)
      showing_.clear();
  }
  now_ = now;
  alerted_.clear();
  for (const auto& c : all)
    if (alerted_.size() < notification_schedule::max_conditions && c.severity != severity::notice && !c.is_muted
        && c.caused_by.empty() && history.reported_severity(c.id) >= c.severity)
      alerted_.push_back(c);
  if (!is_busy_)
    show_next();
}

task<nothing> desktop_notifier::show(notification text) {
  const auto send = [text = std::move(text)] { return run_notify_send(text); };
  WEIR_AWAIT_RESULT(const auto shown, owner_.run_blocking(pool_lane::transfer, send));
  last_outcome_ = to_status(shown);
  co_return shown;
}

void desktop_notifier::show_next() {
  const auto* due = is_stopped_ ? nullptr : schedule_.next_due(alerted_, now_);
  is_busy_ = due != nullptr;
  if (due == nullptr)
    return;
  showing_ = due->id;
  show(notification_of(*due)).then([this](const result<nothing>& outcome) { finish(outcome); });
}

void desktop_notifier::finish(const result<nothing>& outcome) {
  const auto failure = outcome ? std::string{} : outcome.error().message;
  if (std::exchange(last_failure_, failure) != failure && !outcome)
    spdlog::info("A desktop notification waits. {}", failure);
  if (!outcome)
    return owner_.delay(retry_delay_).then([this](const result<nothing>&) { show_next(); });
  if (!showing_.empty())
    schedule_.note_shown(showing_, now_);
  on_shown_();
  show_next();
}

} // namespace weir::health
