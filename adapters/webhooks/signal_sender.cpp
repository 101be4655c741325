#include "adapters/webhooks/signal_sender.hpp"

#include "adapters/json/build.hpp"

#include <caf/typed_event_based_actor.hpp>
#include <caf/typed_response_promise.hpp>

namespace weir::webhooks {

namespace {

/// Slack reads these three characters as markup, such as <!channel>, and decodes only their entities.
std::string escaped_for_chat(std::string_view text) {
  std::string out;
  for (const char c : text)
    out += c == '&' ? "&amp;" : c == '<' ? "&lt;" : c == '>' ? "&gt;" : std::string(1, c == '\n' ? ' ' : c);
  return out;
}

signal_sender_actor::behavior_type signal_sender(signal_sender_actor::pointer self, http::client* client) {
  return {[self, client](const send_signal& signal) {
    auto answer = self->make_response_promise<signal_response>();
    client->fetch(request_of_signal(signal), [answer](result<http::client_response> response) mutable {
      if (response)
        answer.deliver(signal_response{response->status, std::move(response->body)});
      else
        answer.deliver(to_caf(response.error()));
    });
    return answer;
  }};
}

} // namespace

http::client_request request_of_signal(const send_signal& signal) {
  http::client_request request;
  request.url = signal.url;
  request.max_body = 1U << 20;
  request.timeout = std::chrono::seconds{20};
  if (!signal.body.empty()) {
    request.verb = "POST";
    request.fields.set("Content-Type", "application/json");
    request.body = http::owned_bytes{std::string{signal.body}};
  }
  return request;
}

signal_sender_actor spawn_signal_sender(loop::host& host, http::client& client) {
  return host.spawn(signal_sender, &client);
}

std::string alert_json(const condition_alert& alert) {
  return json::object({{"text", escaped_for_chat(alert.text)},
                       {"mrkdwn", false},
                       {"event", alert.event},
                       {"id", alert.id},
                       {"code", alert.code},
                       {"severity", alert.severity},
                       {"count", alert.count},
                       {"serious", alert.serious},
                       {"collection", alert.collection},
                       {"owner", alert.owner.value},
                       {"since", alert.since.value},
                       {"host", alert.host}})
      .dump();
}

} // namespace weir::webhooks
