#include "adapters/webhooks/poster.hpp"

#include "adapters/http/retry_after.hpp"
#include "adapters/json/build.hpp"
#include "messages/actors/webhook_retry.hpp"
#include "messages/types/base64.hpp"
#include "messages/types/times.hpp"

#include <caf/typed_response_promise.hpp>
#include <openssl/evp.h>
#include <openssl/hmac.h>

#include <chrono>
#include <cstdio>
#include <map>

namespace weir::webhooks {

namespace {

constexpr std::string_view secret_prefix = "whsec_";
constexpr std::size_t most_answer = 64 << 10; // bytes; nobody reads it

result<bytes> key_of(std::string_view secret) {
  auto bad = fail(errc::malformed, "A webhook secret must be whsec_ followed by base64.");
  if (!secret.starts_with(secret_prefix))
    return bad;
  auto key = base64_decode(secret.substr(secret_prefix.size()));
  return key && !key->empty() ? key : bad;
}

/// RFC 3339 with milliseconds.
std::string time_text(unix_ms time) {
  return format_utc(time.value / 1000, "%Y-%m-%dT%H:%M:%S.") + std::to_string(1000 + time.value % 1000).substr(1) + "Z";
}

std::string body_of(const ffs::post_webhook& p) {
  std::map<std::string, std::string> facts;
  for (const auto& [name, value] : p.facts)
    facts[name] = value;
  auto body = json::object({{"type", p.type},
                            {"timestamp", time_text(p.time)},
                            {"data", json::object({{"id", p.id},
                                                   {"revision", p.rev.value},
                                                   {"instance", p.instance.value},
                                                   {"subject", p.subject},
                                                   {"facts", json::object_of(facts)}})}});
  return body.dump();
}

struct poster_state {
  static constexpr const char* name = "webhook_poster";
  using pointer = ffs::webhook_poster_actor::stateful_pointer<poster_state>;

  explicit poster_state(pointer owner) : self{owner} {}
  ~poster_state() {
    *alive = false;
    for (auto& [number, call] : calls)
      if (call)
        call->cancel();
  }

  result<http::client_request> request_of(const ffs::post_webhook& p) const {
    auto body = body_of(p);
    auto seconds = options.wall().value / 1000;
    WEIR_TRY(auto signed_by, signature(p.secret, p.id, seconds, body));
    http::client_request r;
    r.verb = "POST";
    r.url = p.url;
    r.fields.add("Content-Type", "application/json");
    r.fields.add("webhook-id", p.id);
    r.fields.add("webhook-timestamp", std::to_string(seconds));
    r.fields.add("webhook-signature", signed_by);
    r.body = std::move(body);
    r.max_body = most_answer;
    r.connect_timeout = options.connect_timeout;
    r.timeout = options.timeout;
    return r;
  }

  error refusal(const http::client_head& head, const std::string& url) const {
    if (head.status == 410)
      return fail(errc::protocol,
                  "The receiver answered 410 Gone. Deliveries stop until the webhook's URL is set again.", url,
                  std::string{ffs::retry_never});
    const auto delay = http::retry_after_seconds(head.fields.get("Retry-After").value_or(""),
                                                 options.wall().value / 1000, ffs::max_retry_after.count());
    return fail(errc::protocol, "The receiver answered " + std::to_string(head.status) + ".", url,
                delay > 0 ? std::to_string(delay) : std::string{});
  }

  /// `head.status` is 0 when no answer came.
  status verdict(const http::client_head& head, const status& end, const std::string& url) const {
    const int code = head.status;
    if (code != 0 && code / 100 != 2)
      return refusal(head, url);
    if (code != 0 && !end && end.error().code == errc::too_large)
      return {}; // it was said, and more than anybody reads
    return end;
  }

  caf::typed_response_promise<nothing> post(const ffs::post_webhook& p) {
    auto answer = self->make_response_promise<nothing>();
    auto request = request_of(p);
    if (calls.size() >= options.max_waiting)
      request = fail(errc::overloaded, "Too many webhook deliveries are in progress. Retry later.", {},
                     std::to_string(options.max_waiting));
    if (!request) {
      answer.deliver(to_caf(request.error()));
      return answer;
    }
    auto number = next++;
    auto head = std::make_shared<http::client_head>();
    auto done = [this, number, answer, head, url = p.url, here = alive](const status& end) mutable {
      if (!*here)
        return;
      calls.erase(number);
      auto said = verdict(*head, end, url);
      said ? answer.deliver(nothing{}) : answer.deliver(to_caf(said.error()));
    };
    calls[number] = nullptr; // `done` may come before the call is back
    auto call = client->stream(
        *std::move(request),
        {.head = [head](const http::client_head& h) { *head = h; }, .data = {}, .done = std::move(done)});
    if (auto mine = calls.find(number); mine != calls.end())
      mine->second = std::move(call);
    return answer;
  }

  pointer self;
  http::client* client = nullptr;
  poster_options options;
  std::uint64_t next = 0;
  std::map<std::uint64_t, http::call_ptr> calls;
  std::shared_ptr<bool> alive = std::make_shared<bool>(true);
};

ffs::webhook_poster_actor::behavior_type poster(poster_state::pointer self, http::client* client,
                                                poster_options options) {
  self->state.client = client;
  self->state.options = std::move(options);
  return {[self](const ffs::post_webhook& p) { return self->state.post(p); }};
}

} // namespace

std::string secret_text(bytes_view key) {
  return std::string{secret_prefix} + base64_encode(key);
}

result<std::string> signature(const std::string& secret, std::string_view id, std::int64_t seconds,
                              std::string_view body) {
  WEIR_TRY(auto key, key_of(secret));
  auto text = std::string{id} + '.' + std::to_string(seconds) + '.';
  text += body;
  std::uint8_t sum[EVP_MAX_MD_SIZE];
  unsigned size = 0;
  HMAC(EVP_sha256(), key.data(), static_cast<int>(key.size()), as_bytes(text).data(), text.size(), sum, &size);
  return "v1," + base64_encode({sum, size});
}

ffs::webhook_poster_actor spawn_poster(loop::host& host, http::client& client, poster_options options) {
  return host.spawn(poster, &client, std::move(options));
}

} // namespace weir::webhooks
