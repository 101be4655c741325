#include "node/operations/conditions/alert_sender.hpp"

#include "adapters/json/build.hpp"
#include "messages/support/log.hpp"
#include "node/operations/conditions/heartbeat.hpp"

namespace weir::api {

namespace {

/// Slack reads these three characters as markup, such as <!channel>, and decodes only their entities.
std::string escaped_for_chat(std::string_view text) {
  std::string out;
  for (const char c : text)
    out += c == '&' ? "&amp;" : c == '<' ? "&lt;" : c == '>' ? "&gt;" : std::string(1, c == '\n' ? ' ' : c);
  return out;
}

} // namespace

std::string alert_body(const condition_change& change, const std::string& host, std::size_t serious) {
  const auto& kind = kind_of(change.type);
  const bool has_ended = std::string_view{change.event} == "ended";
  auto text = "Weir on " + host + ", " + (has_ended ? "ended" : to_string(change.severity)) + ": " + kind.headline;
  if (!change.collection.empty())
    text += " Collection: \"" + change.collection + "\".";
  if (change.count > 1)
    text += " Affected: " + std::to_string(change.count) + ".";
  if (!has_ended)
    text += " Run weir status for the remedy.";
  else if (serious > 0)
    text += " Serious conditions that remain: " + std::to_string(serious) + ". Run weir status.";
  return json::object({{"text", escaped_for_chat(text)},
                       {"mrkdwn", false},
                       {"event", change.event},
                       {"id", change.id},
                       {"code", kind.name},
                       {"severity", to_string(change.severity)},
                       {"count", change.count},
                       {"serious", serious},
                       {"collection", change.collection},
                       {"owner", change.owner.value},
                       {"since", change.since.value},
                       {"host", host}})
      .dump();
}

alert_sender::alert_sender(const services& node, std::function<void()> on_sent)
    : node_{node}, on_sent_{std::move(on_sent)}, timer_{node.http_client->loop()} {}

void alert_sender::add(std::string body) {
  if (queued_.size() >= max_queued)
    queued_.erase(queued_.begin() + 1);
  queued_.push_back(std::move(body));
  if (!std::exchange(is_busy_, true))
    send();
}

void alert_sender::send() {
  http::client_request request{.verb = "POST", .url = node_.options.alert_url};
  request.fields.set("Content-Type", "application/json");
  request.body = http::owned_bytes{std::string{queued_.front()}};
  request.max_body = 1U << 20;
  request.timeout = std::chrono::seconds{20};
  node_.http_client->fetch(std::move(request),
                           [weak = weak_from_this()](const result<http::client_response>& response) {
                             if (const auto self = weak.lock())
                               self->finish(response);
                           });
}

void alert_sender::finish(const result<http::client_response>& response) {
  const auto why = request_failure(response, "The receiver");
  if (std::exchange(why_, why) != why && !why.empty())
    spdlog::warn("An alert does not reach its URL. {}", why);
  // A body that the receiver rejects must not hold up the next ones.
  const bool is_rejected = response && (response->status == 400 || response->status == 413 || response->status == 422);
  if (!why.empty() && !(is_rejected && queued_.size() > 1))
    return timer_.start(retries_.next().value_or(std::chrono::minutes{5}), [this] { send(); });
  retries_.reset();
  queued_.erase(queued_.begin());
  is_busy_ = !queued_.empty();
  if (is_busy_)
    send();
  on_sent_();
}

std::optional<condition> alert_sender::failure() const {
  if (why_.empty())
    return std::nullopt;
  const auto code = condition_code::alerts_failing;
  return condition::of(code, "node", "alerts", {errc::unreachable, kind_of(code).headline + (" " + why_)});
}

} // namespace weir::api
