#include "actors/health/signals.hpp"

#include "messages/support/log.hpp"
#include "messages/types/text.hpp"

#include <algorithm>
#include <sys/utsname.h>

namespace weir::health {

namespace {

std::string host_name() {
  utsname machine{};
  ::uname(&machine);
  return machine.nodename;
}

/// `failure` is empty if it was sent.
alert_test_result test_result(const char* way, std::string failure, const char* success) {
  return failure.empty() ? alert_test_result{way, "sent", success}
                         : alert_test_result{way, "failed", std::move(failure)};
}

} // namespace

signals::signals(service& owner, const health_parts& parts, const health_options& options, condition_monitor& monitor)
    : parts_{parts}, monitor_{monitor} {
  auto& queued = monitor.state().alerts;
  if (options.alert_url.empty())
    queued.clear();
  else
    alerts_.emplace(signal_target{owner, parts.sender, options.alert_url}, queued, [&monitor] { monitor.save(); });
  if (!options.heartbeat_url.empty())
    heartbeat_.emplace(
        signal_target{owner, parts.sender, options.heartbeat_url}, options.heartbeat_interval, [&monitor] {
          return monitor.read(local_operator, disk_test::awaited).map([](const condition_report& report) {
            return report.conditions;
          });
        });
  if (options.notify_desktop) {
    constexpr std::chrono::milliseconds max_retry_delay{30'000};
    desktop_.emplace(owner, monitor.state().notifications, std::min(max_retry_delay, options.heartbeat_interval),
                     [&monitor] { monitor.save(); });
  }
}

void signals::stop() {
  if (heartbeat_)
    heartbeat_->stop();
  if (alerts_)
    alerts_->stop();
  if (desktop_)
    desktop_->stop();
}

setup_check signals::reach_check() const {
  constexpr std::string_view name = "alerts";
  const bool is_installed = desktop_ && has_notify_send();
  const auto last = is_installed ? desktop_->last_outcome() : std::nullopt;
  const bool can_notify = is_installed && last.value_or(status{}).ok();
  std::vector<std::string> ways;
  for (const auto& [is_set, way] :
       {std::pair{heartbeat_.has_value(), "the heartbeat's monitor"}, std::pair{alerts_.has_value(), "`alert-url`"},
        std::pair{can_notify, "the desktop"}})
    if (is_set)
      ways.emplace_back(way);
  auto detail = ways.empty() ? "No alert can reach anyone." : "Alerts go to " + join_with(ways, " and ") + ".";
  if (desktop_ && desktop_->is_waiting())
    detail += " A notification waits to be shown.";
  if (is_installed && !can_notify)
    return {name, check_status::warning,
            detail + " The last desktop notification was not shown. " + last->error().message,
            "Log in to a desktop as the node's user, or set `alert-url`. Then run `weir alert test`."};
  if (desktop_ && !is_installed)
    return {name, check_status::warning, detail + " Desktop notifications need the program notify-send.",
            "Install it: Debian has it in libnotify-bin. Then run `weir alert test`."};
  if (ways.empty())
    return {name, check_status::warning, detail,
            "Set `heartbeat`, `alert-url` or `notify-desktop`, restart the node, and run `weir alert test`."};
  if (can_notify && !last)
    detail += " The desktop has shown none since the start, and `weir alert test` tries it.";
  return {name, check_status::ok, detail};
}

std::vector<setup_check> signals::checks() const {
  std::vector all{reach_check()};
  if (heartbeat_)
    all.push_back(heartbeat_->check());
  return all;
}

task<alert_test_report> signals::test() {
  alert_test_report report;
  for (const char* way : {"heartbeat", "alert-url", "notify-desktop"})
    report.items.push_back({way, "off", "It is not set."});
  WEIR_AWAIT(const auto listed, monitor_.read(local_operator, disk_test::none));
  if (heartbeat_) {
    // A heartbeat would tell the monitor that all is well.
    if (auto why = heartbeat::reason_to_withhold(listed.conditions); !why.empty()) {
      report.items[0] = {"heartbeat", "withheld", std::move(why)};
    } else {
      WEIR_AWAIT(auto failure, heartbeat_->send_once());
      report.items[0] = test_result("heartbeat", std::move(failure), "The monitor accepted it.");
    }
  }
  if (alerts_) {
    const auto host = host_name();
    condition_alert alert{"Weir on " + host + ": this is a test alert.", "test", "test", "test", "notice", "", host};
    alert.serious = static_cast<std::uint64_t>(std::ranges::count_if(listed.conditions, &condition::is_alarm));
    WEIR_AWAIT(auto failure, alerts_->send_once(parts_.alert_json(alert)));
    report.items[1] = test_result("alert-url", std::move(failure), "The receiver accepted it.");
  }
  if (desktop_) {
    const notification text{"Weir: this is a test", "Warnings of your node appear like this."};
    WEIR_AWAIT_RESULT(const auto shown, desktop_->show(text));
    report.items[2] = test_result("notify-desktop", shown ? "" : shown.error().message, "The desktop accepted it.");
  }
  const auto count = [&report](const char* outcome) {
    return std::ranges::count(report.items, outcome, &alert_test_result::outcome);
  };
  report.ok = count("sent") > 0 && count("failed") == 0;
  co_return report;
}

void signals::on_review(const std::vector<condition>& all, const std::vector<condition_change>& changes,
                        const history_time& now) {
  const auto serious = static_cast<std::size_t>(std::ranges::count_if(all, &condition::is_alarm));
  for (const auto& change : changes) {
    const bool has_ended = std::string_view{change.event} == "ended";
    spdlog::log(has_ended ? spdlog::level::info : spdlog::level::warn,
                "The condition {} {}. `weir status` lists them all.", kind_of(change.type).name, change.event);
    if (alerts_ && change.type != condition_code::alerts_failing)
      alerts_->add(parts_.alert_json(alert_of(change, host_name(), serious)));
  }
  if (desktop_)
    desktop_->on_review(all, changes, monitor_.state().history, now);
}

std::vector<condition> signals::failures() const {
  std::vector<condition> found;
  for (auto failure : {heartbeat_ ? heartbeat_->failure() : std::nullopt, alerts_ ? alerts_->failure() : std::nullopt})
    if (failure)
      found.push_back(*std::move(failure));
  return found;
}

} // namespace weir::health
