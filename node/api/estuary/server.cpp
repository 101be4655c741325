#include "node/api/estuary/server.hpp"

#include "messages/types/units.hpp"
#include "node/api/accounts/login.hpp"
#include "node/api/cluster/sync.hpp"
#include "node/api/core/open_requests.hpp"
#include "node/api/estuary/pinning_routes.hpp"
#include "node/api/estuary/request.hpp"
#include "node/api/estuary/totals.hpp"

namespace weir::api::estuary {

namespace {

constexpr std::size_t max_body = 1 << 20;

std::string first_segment(std::string_view path) {
  return std::string{path.substr(0, path.find('/', 1))};
}

/// Returns nothing when it has refused the request. Only the header counts, because a cookie or the lack of a token
/// would let any web page act as the caller.
std::optional<caller> authenticate(const request& r, access needed) {
  const auto header = r.x->request().header("authorization").value_or("");
  const auto space = header.find(' ');
  if (header.empty() || header == "undefined" || header == "Bearer" || header == "Bearer undefined")
    refuse(r, errors::auth_missing, "Send the header `Authorization: Bearer TOKEN`.");
  else if (space == std::string_view::npos || header.find(' ', space + 1) != std::string_view::npos)
    refuse(r, errors::invalid_auth, "The Authorization header must be `Bearer TOKEN`.");
  else if (!http::same_name(header.substr(0, space), "bearer"))
    refuse(r, errors::auth_missing_bearer, "The Authorization scheme must be Bearer.");
  else if (const auto who = admit(r.x->request(), *r.node, r.node->rules, needed))
    return *who;
  else
    refuse(r, who.error());
  return std::nullopt;
}

bool is_admitted_without_token(http::request sent, const services& node) {
  sent.fields.remove("authorization");
  sent.fields.remove("cookie");
  return admit(sent, node, node.rules, allow::reader).ok();
}

/// Returns false when it has refused the request. A web page of another origin needs a token even for public data,
/// because the listener may be a private one.
bool admit_request(request& r, access needed) {
  const auto& sent = r.x->request();
  if (needed.needs == access::role::anyone) {
    const bool shows_data = sent.path.starts_with("/public/") || sent.path.starts_with("/retrieval-candidates/")
                            || sent.path.starts_with("/net/");
    const auto& setting = r.node->options.estuary_public;
    const bool is_public = setting ? *setting : is_admitted_without_token(sent, *r.node);
    const bool is_open = is_public && http::check_guard({.any_host = true}, sent);
    return !shows_data || is_open || authenticate(r, level::any_key);
  }
  const auto who = authenticate(r, needed);
  r.who = who.value_or(caller{});
  return who.has_value();
}

request request_of(services& node, const http::exchange_ptr& x, std::shared_ptr<public_totals> totals = {}) {
  request r{{{{}, &node, node.self}, x}};
  r.cancelled = [x] { return !x->open(); };
  r.totals = std::move(totals);
  return r;
}

result<paging> paging_of(const request& r, std::size_t default_limit) {
  auto read = [&](std::string_view name) -> result<std::uint64_t> {
    const auto text = r.query(name);
    const bool negative = text.starts_with('-'); // Estuary ignores such a value
    const auto parsed = parse_number(text.empty() ? "0" : text.substr(negative ? 1 : 0));
    if (!parsed)
      return fail(errc::invalid_argument, "`" + std::string{name} + "` must be an integer.");
    return negative ? 0 : *parsed;
  };
  WEIR_TRY(const auto limit, read("limit"));
  WEIR_TRY(const auto offset, read("offset"));
  return paging{std::min<std::size_t>(limit == 0 ? default_limit : limit, max_items), offset};
}

task<json::value> run_route(const route& chosen, request& r) {
  if (chosen.paths == "POST /login" || chosen.paths == "POST /register")
    WEIR_AWAIT_CHECK(admit_login(r));
  else if (!admit_request(r, chosen.allowed))
    co_return already_sent();
  std::string text;
  if (!chosen.reads_body && r.x->request().has_body) {
    const std::size_t limit = chosen.allowed.needs == access::role::anyone ? max_anonymous_body : max_body;
    WEIR_AWAIT(text, read_body(r, limit));
  }
  WEIR_CO_CHECK(r.check_caller());
  if (!chosen.reads_body && !chosen.paths.starts_with("GET"))
    requests_of(*r.node).remove(r.x->request()); // it may revoke its own key
  if (!text.empty()) {
    WEIR_CO_TRY(r.body, json::parse(text));
  }
  if (chosen.default_limit != 0) {
    const auto wanted = paging_of(r, chosen.default_limit);
    if (!wanted)
      co_return refuse(r, errors::invalid_query, wanted.error().message);
    r.page = *wanted;
  }
  WEIR_AWAIT_RESULT(auto document, chosen.serve(r));
  if (!document)
    co_return refuse(r, document.error(), chosen.errors);
  WEIR_AWAIT_RESULT(auto numbered, with_numbers(r, *std::move(document)));
  co_return numbered;
}

task<nothing> serve_route(route chosen, request r) {
  WEIR_AWAIT_RESULT(const auto document, run_route(chosen, r));
  if (!document)
    refuse(r, document.error());
  else if (!is_already_sent(*document))
    r.send(chosen.status, *document);
  co_return nothing{};
}

void refuse_route(request r, int code) {
  const auto group = first_segment(r.x->request().path);
  const bool is_open = group == "/public" || group == "/login" || group == "/register" || group == "/get";
  if (admit_request(r, is_open ? level::anyone : level::any_key))
    refuse(r, {code, http::reason_of(code)}, "There is no such route.");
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
  const auto totals = std::make_shared<public_totals>();
  for (const auto group : {user_routes, upload_routes, content_routes, collection_routes, deal_routes, miner_routes,
                           public_routes, admin_routes, admin_content_routes, network_routes})
    for (const auto& each : group()) {
      const auto verb = each.paths.substr(0, each.paths.find(' '));
      for (auto rest = each.paths.substr(verb.size()); !rest.empty();) {
        const auto path = rest.substr(1, rest.find(' ', 1) - 1);
        rest.remove_prefix(path.size() + 1);
        table.add(verb, path, [&node, each, totals](const http::exchange_ptr& x) {
          std::ignore = serve_route(each, request_of(node, x, totals));
        });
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
