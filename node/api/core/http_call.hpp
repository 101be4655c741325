#pragma once
// One call over HTTP. Only handlers that stream or set headers see it; all others see a `context`.
#include "adapters/http/exchange.hpp"
#include "node/operations/core/operation.hpp"

namespace weir::api {

/// A write that was sent with an Idempotency-Key (node/api/core/idempotency.cpp).
struct idempotent_write {
  std::string key;
  std::string request_hash;
  bool secret = false; ///< its response must not be stored
};

struct http_call : context {
  http::exchange_ptr x;
  std::shared_ptr<idempotent_write> once{};

  void fail(const error& e) const;
  void respond(http::response response) const;
};

template <class Request>
Request request_of_handler(status (*)(const http_call&, const Request&));

/// Defines an operation whose handler sends its own response. The task of a success never ends.
template <auto Handler>
requires requires {
  request_of_handler(Handler);
}
operation define(std::string_view name, std::string_view route, access allowed, std::string_view summary,
                 const operation_details& details = {}) {
  using request = decltype(request_of_handler(Handler));
  const operation_function run = [](const context& c, const schema::boxed& input) -> task<schema::boxed> {
    WEIR_CHECK(Handler(static_cast<const http_call&>(c), *input.get<request>()));
    return task_promise<schema::boxed>{}.get_task();
  };
  return make_operation(name, route, allowed, summary, details, schema::type_of<request>(), nullptr, run);
}

/// A request that needs no token has at most this many bytes of JSON.
inline constexpr std::size_t max_anonymous_body = 16 << 10;

/// Whether `weir proxy` has sent the request. Any client can claim that, so it must not grant anything.
bool is_balanced(const http::request& r);
/// The name of the session cookie. Behind `weir proxy` it is the same on all members.
std::string cookie_name(const http::request& r, const access_rules& rules);
/// The token of the Authorization header; empty when there is none.
std::string bearer_of(const http::request& r);
/// The same, or else that of the session cookie.
std::string token_of(const http::request& r, const access_rules& rules);
/// Finds the caller by the Authorization header or the session cookie. A request with neither is the operator's, unless
/// the rules need a token or it came through a proxy. errc::unauthenticated.
result<caller> identify(const http::request& r, const records::reader& records, const access_rules& rules, unix_ms now);
/// Identifies and authorizes the caller, and records the use of the token. The request is cut off when the token ends.
result<caller> admit(const http::request& r, const services& node, const access_rules& rules, access needed);

} // namespace weir::api
