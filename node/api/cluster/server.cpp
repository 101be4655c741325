#include "node/api/cluster/server.hpp"

#include "adapters/http/guard.hpp"
#include "adapters/http/router.hpp"
#include "messages/types/base64.hpp"
#include "node/api/cluster/rest.hpp"

namespace weir::api {

namespace cluster_rest {

/// ipfs-cluster-ctl can send only a user and a password. The password is the token.
void basic_to_bearer(http::request& request) {
  const auto field = request.header("Authorization").value_or("");
  if (request.fields.count("Authorization") != 1 || !http::same_name(field.substr(0, 6), "Basic "))
    return;
  const auto decoded = base64_decode(http::trimmed(field.substr(6))).value_or({});
  const auto credentials = as_text(decoded);
  if (const auto colon = credentials.find(':'); colon != std::string_view::npos)
    request.fields.set("Authorization", "Bearer " + std::string{credentials.substr(colon + 1)});
}

status start(command& c, const route& found, const access_rules& rules) {
  auto& request = c.http.x->request();
  http::guard_rules guard;
  guard.any_host = rules.need_token; // every request there has a token instead
  WEIR_CHECK(http::check_guard(guard, request));
  basic_to_bearer(request);
  WEIR_TRY(c.http.who, admit(request, *c.http.node, rules, found.allowed));
  WEIR_CHECK(require_replication(c.http));
  c.http.cancelled = [x = c.http.x] { return !x->open(); };
  const bool is_about_pins = request.path.starts_with("/pins") || request.path == "/allocations";
  c.http.has_waited_for_log = is_about_pins; // a new pin needs no earlier write
  if (!is_about_pins || request.verb == http::method::post)
    return found.run(c);
  after_sync(c.http).then([c, found](const result<nothing>& waited) {
    if (const auto started = waited ? found.run(c) : waited.error(); !started)
      c.fail(started.error());
  });
  return {};
}

status unknown_route(const command& c) {
  return fail(errc::not_found, "Weir does not have this route of ipfs-cluster's API.", c.http.x->request().path);
}

} // namespace cluster_rest

http::handler cluster_api_handler(services& node, const access_rules& rules) {
  using namespace cluster_rest;
  auto handler_of = [&node, rules](const route& r) -> http::handler {
    return [&node, rules, r](const http::exchange_ptr& x) {
      command c{http_call{{{}, &node, node.self}, x}};
      c.cluster_errors = c.may_fetch = true;
      if (const auto started = start(c, r, rules); !started)
        c.fail(started.error());
    };
  };
  http::router routes;
  for (const auto& group : {pin_routes(), peer_routes()})
    for (const auto& r : group)
      routes.add(r.verb, r.pattern, handler_of(r));
  routes.fallback(handler_of({{}, {}, unknown_route, allow::anyone}));
  return routes.handler();
}

} // namespace weir::api
