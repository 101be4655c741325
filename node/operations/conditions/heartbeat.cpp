#include "node/operations/conditions/heartbeat.hpp"

#include "messages/support/log.hpp"

#include <algorithm>

namespace weir::api {

namespace {

/// Lets the deals and the verdicts follow the first head after a start or a reconnection.
constexpr loop::milliseconds heartbeat_settle_time{5'000};
constexpr loop::milliseconds heartbeat_timeout{20'000};

/// Empty if the monitor has counted the request.
std::string monitor_refusal(const result<http::client_response>& response) {
  if (auto why = request_failure(response, "The monitor"); !why.empty())
    return why;
  // Healthchecks answers 200 to these too.
  if (response->body.starts_with("OK (not found)"))
    return "The monitor does not know this check.";
  if (response->body.starts_with("OK (rate limited)"))
    return "The monitor ignores requests at this rate.";
  return {};
}

} // namespace

std::string request_failure(const result<http::client_response>& response, const std::string& receiver) {
  if (!response)
    return "The request failed: " + std::string{to_string(response.error().code)} + ".";
  return response->status / 100 == 2 ? "" : receiver + " answered " + std::to_string(response->status) + ".";
}

heartbeat::heartbeat(const services& node, review_function review)
    : node_{node}, review_{std::move(review)}, timer_{node.http_client->loop()} {}

void heartbeat::start() {
  schedule(loop::milliseconds{0});
}

void heartbeat::schedule(loop::milliseconds delay) {
  const loop::milliseconds interval{node_.options.heartbeat_interval_ms};
  timer_.start(std::min(delay, interval), [this] {
    review_().then([weak = weak_from_this()](const result<std::vector<condition>>& conditions) {
      if (const auto self = weak.lock())
        conditions ? self->beat(*conditions) : self->finish(outcome::withheld, conditions.error().message);
    });
  });
}

void heartbeat::beat(const std::vector<condition>& conditions) {
  const auto is_unknown = [](const condition& c) { return c.type == condition_code::state_unknown && !c.is_muted; };
  const auto needs_settling = [&](const condition& c) {
    return is_unknown(c) || (c.type == condition_code::deals_not_followed && !c.is_muted);
  };
  const bool was_known = std::exchange(was_known_, std::ranges::none_of(conditions, needs_settling));
  const bool is_first = !std::exchange(has_started_, true);
  if (is_first || (was_known_ && !was_known))
    return schedule(heartbeat_settle_time);
  const auto cause = std::ranges::find_if(conditions, &condition::stops_heartbeat);
  if (cause == conditions.end())
    return send();
  if (cause->type == condition_code::job_failing)
    return finish(outcome::withheld, "The job " + cause->name + " keeps failing.");
  finish(outcome::withheld, is_unknown(*cause) ? cause->problem.message : kind_of(cause->type).headline);
}

void heartbeat::send() {
  http::client_request request;
  request.url = node_.options.heartbeat;
  request.max_body = 1U << 20;
  request.timeout = heartbeat_timeout;
  node_.http_client->fetch(std::move(request),
                           [weak = weak_from_this()](const result<http::client_response>& response) {
                             if (const auto self = weak.lock()) {
                               const auto why = monitor_refusal(response);
                               self->has_response_ = response.ok();
                               self->finish(why.empty() ? outcome::sent : outcome::failed, why);
                             }
                           });
}

void heartbeat::finish(outcome how, std::string why) {
  const bool has_changed = how != last_ || why != why_;
  last_ = how;
  why_ = std::move(why);
  if (has_changed)
    spdlog::log(how == outcome::sent ? spdlog::level::info : spdlog::level::warn, "heartbeat: {}", check().detail);
  schedule(was_known_ ? loop::milliseconds::max() : heartbeat_settle_time);
}

setup_check heartbeat::check() const {
  constexpr std::string_view name = "heartbeat";
  const auto& failing = kind_of(condition_code::heartbeat_failing);
  switch (last_) {
  case outcome::sent:
    return {name, check_status::ok, "The monitor accepted the last heartbeat."};
  case outcome::failed:
    return {name, check_status::failed, failing.headline + (" " + why_), failing.remedy};
  case outcome::withheld:
    return {name, check_status::warning, "The heartbeat is withheld. " + why_, "Run `weir status` for the cause."};
  case outcome::starting:
    break;
  }
  return {name, check_status::warning, "No heartbeat was sent since the start.", "Check again in a minute."};
}

std::optional<condition> heartbeat::failure() const {
  if (last_ != outcome::failed)
    return std::nullopt;
  auto made =
      condition::of(condition_code::heartbeat_failing, "node", "heartbeat", {errc::unreachable, check().detail});
  if (!has_response_) { // a link can be off at night, and the monitor notices the silence by itself
    made.severity = severity::notice;
    made.ageing = ageing::running_time;
  }
  return made;
}

} // namespace weir::api
