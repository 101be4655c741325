#include "node/api/estuary/pinning_routes.hpp"

#include "adapters/json/build.hpp"
#include "messages/types/text.hpp"
#include "messages/types/user_error.hpp"
#include "node/api/core/body_budget.hpp"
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

std::string captured_id(const http_call& c) {
  return std::string{c.x->request().capture("id")};
}

task<http::response> json_response(int code, task<json::value> body) {
  return std::move(body).map([code](const json::value& value) { return http::response::json(code, value.dump()); });
}

task<http::response> serve_list(const http_call& c) {
  return json_response(200, list_pin_objects(c, c.x->request().params));
}

task<http::response> serve_get(const http_call& c) {
  return json_response(200, get_pin_object(c, captured_id(c)));
}

task<json::value> add_from_body(http_call c) {
  constexpr std::size_t max_body = 64 << 10;
  WEIR_AWAIT(const auto text, collect_body(c, c.x, max_body));
  WEIR_CO_TRY(const auto body, json::parse(text));
  WEIR_AWAIT(auto added, add_pin_object(c, body, captured_id(c), c.x->request().params.get("overwrite") == "true"));
  co_return added;
}

task<http::response> serve_add(const http_call& c) {
  return json_response(202, add_from_body(c));
}

task<http::response> serve_remove(const http_call& c) {
  const auto id = captured_id(c);
  auto removed = is_decimal(id) // Estuary's clients remove an upload by its id
                     ? estuary::remove_by_number(c, id)
                     : remove_pin_object(c, id);
  return std::move(removed).map([](nothing) { return http::response::empty(202); });
}

using pin_route_handler = task<http::response> (*)(const http_call&);

task<http::response> authorize_and_serve(http_call& c, access needed, pin_route_handler serve) {
  if (bearer_of(c.x->request()).empty())
    return fail(errc::unauthenticated, "The Pinning Service API requires `Authorization: Bearer TOKEN`. Create a token "
                                       "with `weir token new NAME`.");
  WEIR_TRY(c.who, admit(c.x->request(), *c.node, c.node->rules, needed));
  return serve(c);
}

} // namespace

void add_routes(http::router& routes, services& node) {
  auto add = [&](std::string_view verb, std::string_view path, access needed, pin_route_handler serve) {
    routes.add(verb, path, [&node, needed, serve](const http::exchange_ptr& x) {
      http_call c{{{}, &node, node.self}, x};
      c.cancelled = [x] { return !x->open(); };
      c.has_waited_for_log = true; // in `with_cluster_sync`
      authorize_and_serve(c, needed, serve).then([c](result<http::response> response) {
        response ? respond_cross_origin(c, *std::move(response)) : respond_failure(c, response.error());
      });
    });
  };
  add("GET", "/pinning/pins", allow::reader, serve_list);
  add("POST", "/pinning/pins", allow::writer, serve_add);
  add("GET", "/pinning/pins/{id}", allow::reader, serve_get);
  add("POST", "/pinning/pins/{id}", allow::writer, serve_add);
  add("DELETE", "/pinning/pins/{id}", allow::writer, serve_remove);
}

} // namespace weir::api::pinning
