#include "node/api/estuary/server.hpp"

#include "node/api/accounts/login.hpp"
#include "node/api/cluster/sync.hpp"
#include "node/api/core/open_requests.hpp"
#include "node/api/estuary/request.hpp"
#include "node/api/pinning/routes.hpp"

namespace weir::api::estuary {

namespace {

constexpr std::size_t max_body = 1 << 20;

std::string first_segment(std::string_view path) {
  return std::string{path.substr(0, path.find('/', 1))};
}

/// Only the header counts. A cookie or the lack of a token would let any web page act as the caller.
result<caller> authenticate(const request& r, access needed) {
  const auto header = r.x->request().header("authorization").value_or("");
  const auto space = header.find(' ');
  if (header.empty() || header == "undefined" || header == "Bearer" || header == "Bearer undefined")
    return refusal(errc::unauthenticated, "ERR_AUTH_MISSING", "Send the header `Authorization: Bearer TOKEN`.");
  if (space == std::string_view::npos || header.find(' ', space + 1) != std::string_view::npos)
    return refusal(errc::unauthenticated, "ERR_INVALID_AUTH", "The Authorization header must be `Bearer TOKEN`.");
  if (!http::same_name(header.substr(0, space), "bearer"))
    return refusal(errc::unauthenticated, "ERR_AUTH_MISSING_BEARER", "The Authorization scheme must be Bearer.");
  return admit(r.x->request(), *r.node, r.node->rules, needed);
}

/// A web page of another origin needs a token even for public data, because the listener may be a private one.
status admit_request(request& r, access needed) {
  const auto& sent = r.x->request();
  const bool shows_data = sent.path.starts_with("/public/") || sent.path.starts_with("/retrieval-candidates/")
                          || sent.path.starts_with("/net/");
  if (needed.needs != access::role::anyone) {
    WEIR_TRY(r.who, authenticate(r, needed));
  } else if (shows_data && !http::check_guard({.any_host = true}, sent)) {
    WEIR_CHECK(authenticate(r, level::any_key));
  }
  return {};
}

request request_of(services& node, const http::exchange_ptr& x) {
  request r{{{{}, &node, node.self}, x}};
  r.cancelled = [x] { return !x->open(); };
  return r;
}

void serve_admitted(const route& chosen, const request& r, const status& admitted) {
  const answer done{[r, code = chosen.status](const error* failure, const void* value) {
    failure != nullptr ? send_error(r, *failure) : send_with_numbers(r, code, *static_cast<const json::value*>(value));
  }};
  auto start = [r, done, chosen](const std::string& text) -> status {
    WEIR_CHECK(r.check_caller());
    if (!chosen.reads_body && !chosen.paths.starts_with("GET"))
      requests_of(*r.node).remove(r.x->request()); // it may revoke its own key
    auto parsed = r;
    WEIR_TRY(parsed.body, text.empty() ? json::value{} : json::parse(text));
    return chosen.serve(parsed, done);
  };
  if (!admitted)
    done(admitted.error());
  else if (chosen.reads_body || !r.x->request().has_body)
    done.after<std::string>(start)(std::string{});
  else
    r.x->read_all(chosen.allowed.needs == access::role::anyone ? max_anonymous_body : max_body,
                  done.after<std::string>(start));
}

void serve_route(const route& chosen, request r) {
  if (chosen.paths == "POST /login" || chosen.paths == "POST /register")
    return admit_login(r).then(
        [chosen, r](const result<nothing>& counted) { serve_admitted(chosen, r, to_status(counted)); });
  const auto admitted = admit_request(r, chosen.allowed);
  serve_admitted(chosen, r, admitted);
}

void refuse_route(request r, int code) {
  const auto group = first_segment(r.x->request().path);
  const bool is_open = group == "/public" || group == "/login" || group == "/register" || group == "/get";
  if (const auto admitted = admit_request(r, is_open ? level::anyone : level::any_key); !admitted)
    return send_error(r, admitted.error());
  send_error(r, refusal(errc::not_found, std::string{http::reason_of(code)}, "There is no such route."), code);
}

void allow_preflight(const http::exchange_ptr& x) {
  x->respond({204,
              {{"Access-Control-Allow-Origin", "*"},
               {"Access-Control-Allow-Methods", "GET, HEAD, POST, PUT, DELETE"},
               {"Access-Control-Allow-Headers", "Authorization, Content-Type"},
               {"Access-Control-Max-Age", "3600"}},
              {}});
}

/// Adds Estuary's errors for an unknown verb or path.
http::router with_refusals(http::router table, services& node) {
  std::map<std::string, std::set<std::string>> verbs_of;
  for (const auto& [verb, path] : table.routes())
    if (first_segment(path) != "/pinning")
      verbs_of[path].insert(verb);
  for (const auto& [path, verbs] : verbs_of)
    for (const char* verb : {"GET", "POST", "PUT", "PATCH", "DELETE"})
      if (!verbs.contains(verb))
        table.add(verb, path, [&node](const http::exchange_ptr& x) { refuse_route(request_of(node, x), 405); });
  table.fallback([&node](const http::exchange_ptr& x) { refuse_route(request_of(node, x), 404); });
  return table;
}

} // namespace

http::router served_routes(services& node) {
  http::router table;
  for (const auto group : {user_routes, upload_routes, content_routes, collection_routes, deal_routes, miner_routes,
                           public_routes, admin_routes, admin_content_routes, network_routes})
    for (const auto& each : group()) {
      const auto verb = each.paths.substr(0, each.paths.find(' '));
      for (auto rest = each.paths.substr(verb.size()); !rest.empty();) {
        const auto path = rest.substr(1, rest.find(' ', 1) - 1);
        rest.remove_prefix(path.size() + 1);
        table.add(verb, path, [&node, each](const http::exchange_ptr& x) { serve_route(each, request_of(node, x)); });
      }
    }
  pinning::add_routes(table, node);
  return table;
}

http::handler handler(services& node, const http::guard_rules& rules, http::handler next) {
  const auto table = with_refusals(served_routes(node), node);
  std::set<std::string> groups;
  for (const auto& [verb, path] : table.routes())
    groups.insert(first_segment(path));
  auto own =
      http::guarded({.any_host = rules.any_host, .same_origin = false}, with_cluster_sync(node, table.handler()));
  return [groups = std::move(groups), own = std::move(own), next = std::move(next)](const http::exchange_ptr& x) {
    auto& sent = x->request();
    if (!groups.contains(first_segment(sent.path)) || sent.path == "/deal") // that route is Singularity's
      return next(x);
    if (sent.verb == http::method::options)
      return allow_preflight(x);
    if (sent.raw_path.ends_with('/') && !sent.raw_path.starts_with("/gw/"))
      sent.raw_path.pop_back();
    own(x);
  };
}

} // namespace weir::api::estuary
