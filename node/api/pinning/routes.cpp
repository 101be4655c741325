#include "node/api/pinning/routes.hpp"

#include "adapters/json/build.hpp"
#include "messages/types/text.hpp"
#include "messages/types/user_error.hpp"
#include "node/api/core/http_call.hpp"
#include "node/api/estuary/removal.hpp"
#include "node/api/pinning/pin_objects.hpp"

#include <algorithm>

namespace weir::api::pinning {

namespace {

void respond_cross_origin(const http_call& c, http::response response) {
  response.fields.add("Access-Control-Allow-Origin", "*");
  c.respond(std::move(response));
}

/// The reason is the status in words, such as NOT_FOUND.
void respond_failure(const http_call& c, const error& failure) {
  const auto why = without_server_path(failure);
  const int own = info(why.code).http;
  const int code = own == 413 || own == 422 ? 400 : own;
  std::string reason{http::reason_of(code)};
  std::ranges::transform(reason, reason.begin(),
                         [](char letter) { return letter == ' ' ? '_' : static_cast<char>(std::toupper(letter)); });
  const auto details = why.value.empty() ? why.message : why.message + " (" + why.value + ")";
  auto response = http::response::json(
      code, json::object({{"error", json::object({{"reason", reason}, {"details", details}})}}).dump());
  if (code == 401)
    response.fields.add("WWW-Authenticate", "Bearer realm=\"weir\"");
  respond_cross_origin(c, std::move(response));
}

reply<json::value> json_reply(const http_call& c, int code) {
  return reply<json::value>{[c, code](const error* failure, const void* value) {
    if (failure != nullptr)
      return respond_failure(c, *failure);
    respond_cross_origin(c, http::response::json(code, static_cast<const json::value*>(value)->dump()));
  }};
}

std::string captured_id(const http_call& c) {
  return std::string{c.x->request().capture("id")};
}

status serve_list(const http_call& c) {
  return list_pin_objects(c, c.x->request().params, json_reply(c, 200));
}

status serve_get(const http_call& c) {
  json_reply(c, 200)(get_pin_object(c, captured_id(c)));
  return {};
}

status serve_add(const http_call& c) {
  constexpr std::size_t max_body = 64 << 10;
  const auto done = json_reply(c, 202);
  c.x->read_all(max_body, done.after<std::string>([c, done](const std::string& text) -> status {
    WEIR_TRY(const auto body, json::parse(text));
    return add_pin_object(c, body, captured_id(c), done, c.x->request().params.get("overwrite") == "true");
  }));
  return {};
}

status serve_remove(const http_call& c) {
  const reply<nothing> done{[c](const error* failure, const void*) {
    failure != nullptr ? respond_failure(c, *failure) : respond_cross_origin(c, http::response::empty(202));
  }};
  if (is_decimal(captured_id(c))) // Estuary's clients remove an upload by its id
    return estuary::remove_by_number(c, captured_id(c), done);
  return remove_pin_object(c, captured_id(c), done);
}

status authorize_and_serve(http_call& c, access needed, status (*serve)(const http_call&)) {
  if (bearer_of(c.x->request()).empty())
    return fail(errc::unauthenticated, "The Pinning Service API requires `Authorization: Bearer TOKEN`. Create a token "
                                       "with `weir token new NAME`.");
  WEIR_TRY(c.who, admit(c.x->request(), *c.node, c.node->rules, needed));
  return serve(c);
}

} // namespace

void add_routes(http::router& routes, services& node) {
  auto add = [&](std::string_view verb, std::string_view path, access needed, status (*serve)(const http_call&)) {
    routes.add(verb, path, [&node, needed, serve](const http::exchange_ptr& x) {
      http_call c{{{}, &node, node.self}, x};
      c.cancelled = [x] { return !x->open(); };
      if (const auto started = authorize_and_serve(c, needed, serve); !started)
        respond_failure(c, started.error());
    });
  };
  add("GET", "/pinning/pins", allow::reader, serve_list);
  add("POST", "/pinning/pins", allow::writer, serve_add);
  add("GET", "/pinning/pins/{id}", allow::reader, serve_get);
  add("POST", "/pinning/pins/{id}", allow::writer, serve_add);
  add("DELETE", "/pinning/pins/{id}", allow::writer, serve_remove);
}

} // namespace weir::api::pinning
