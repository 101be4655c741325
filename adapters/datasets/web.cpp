#include "adapters/datasets/web.hpp"

#include "adapters/clients/peer.hpp"
#include "adapters/json/external.hpp"

namespace weir::datasets {

std::shared_ptr<http::blocking_client> web::client(http::client_options options) {
  auto made = std::make_shared<http::blocking_client>(std::move(options));
  const std::lock_guard lock{mutex_};
  std::erase_if(clients_, [](const auto& other) { return other.expired(); });
  clients_.push_back(made);
  if (cancelled_)
    made->cancel();
  return made;
}

void web::cancel() {
  const std::lock_guard lock{mutex_};
  cancelled_ = true;
  for (const auto& weak : clients_)
    if (const auto client = weak.lock())
      client->cancel();
}

bool web::cancelled() {
  const std::lock_guard lock{mutex_};
  return cancelled_;
}

result<std::string> fetch_body(http::blocking_client& client, std::string_view service, http::client_request request) {
  if (!request.source)
    request.timeout = std::chrono::minutes{5};
  auto answer = client.fetch(std::move(request));
  if (!answer) // without the URL, which can have a token
    return fail(answer.error().code, std::string{service} + " did not answer: " + answer.error().message);
  const auto refusal = answer->status == 404   ? errc::not_found
                       : answer->status == 429 ? errc::overloaded
                                               : errc::protocol;
  if (answer->status / 100 != 2)
    return fail(refusal, std::string{service} + " answered " + std::to_string(answer->status) + ": "
                             + clients::words(answer->body));
  return std::move(answer->body);
}

result<json::value> fetch_json(http::blocking_client& client, std::string_view service, http::client_request request) {
  WEIR_TRY(const auto body, fetch_body(client, service, std::move(request)));
  auto parsed = json::parse_external(body);
  if (!parsed || !parsed->is_object())
    return fail(errc::protocol, std::string{service} + " did not answer with a JSON object.");
  return parsed;
}

} // namespace weir::datasets
