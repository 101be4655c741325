#include "node/api/core/http_call.hpp"

#include "actors/model/contents/disk_wait.hpp"
#include "actors/model/credentials/sign_ins.hpp"
#include "actors/model/policy/policy.hpp"
#include "adapters/http/guard.hpp"
#include "messages/types/user_error.hpp"
#include "node/api/core/idempotency.hpp"
#include "node/api/core/open_requests.hpp"
#include "node/operations/accounts/remote_auth.hpp"

#include <algorithm>

namespace weir::api {

namespace {

std::string cookie_value(std::string_view cookies, std::string_view name) {
  while (!cookies.empty()) {
    auto end = std::min(cookies.find(';'), cookies.size());
    auto pair = http::trimmed(cookies.substr(0, end));
    cookies.remove_prefix(std::min(cookies.size(), end + 1));
    auto equals = pair.find('=');
    if (equals != pair.npos && pair.substr(0, equals) == name)
      return std::string{pair.substr(equals + 1)};
  }
  return {};
}

} // namespace

void http_call::fail(const error& e) const {
  auto c = *this;
  if (info(e.code).retry)
    forget_write(c);
  auto response = http::response::problem(who.admin ? e : without_server_path(e));
  if (e.code == errc::unauthenticated)
    response.fields.add("WWW-Authenticate", "Bearer realm=\"weir\"");
  if (e.code == errc::rate_limited)
    response.fields.add("Retry-After", e.limit);
  if (is_disk_wait(e))
    response.fields.set("Retry-After", disk_wait_seconds);
  c.respond(std::move(response));
}

void http_call::respond(http::response response) const {
  response.fields.set("Cache-Control", "no-store");
  if (once)
    remember_answer(*this, std::move(response));
  else
    x->respond(std::move(response));
}

std::string bearer_of(const http::request& r) {
  const auto field = r.header("authorization").value_or("");
  const auto space = field.find(' ');
  if (space != field.npos && http::same_name(field.substr(0, space), "bearer"))
    return std::string{http::trimmed(field.substr(space + 1))};
  return std::string{field}; // another scheme is refused as an unknown token
}

bool is_balanced(const http::request& r) {
  return r.fields.has("weir-proxy");
}

std::string cookie_name(const http::request& r, const access_rules& rules) {
  return is_balanced(r) ? "weir_session_proxy" : rules.cookie;
}

std::string token_of(const http::request& r, const access_rules& rules) {
  const auto bearer = bearer_of(r);
  return bearer.empty() ? cookie_value(r.header("cookie").value_or(""), cookie_name(r, rules)) : bearer;
}

result<caller> identify(const http::request& r, const records::reader& records, const access_rules& rules,
                        unix_ms now) {
  auto token = bearer_of(r);
  if (r.fields.count("authorization") > (token.empty() ? 0 : 1))
    return fail(errc::unauthenticated, "The Authorization header is empty or repeated. Send one, as Bearer TOKEN.");
  if (token.empty())
    token = cookie_value(r.header("cookie").value_or(""), cookie_name(r, rules));
  WEIR_TRY(token, credentials::token_behind(records, token, now));
  if (!token.empty())
    return caller_of(token, records, now);
  if (rules.need_token)
    return fail(errc::unauthenticated, "This listener requires a token: send `Authorization: Bearer TOKEN`, or give "
                                       "`weir` one with --token or WEIR_TOKEN. The operator's first "
                                       "one is in the file admin-token in the node's data folder.");
  if (http::came_through_proxy(r))
    return fail(errc::unauthenticated, "This request came through a proxy and has no token. Start the node with "
                                       "--tls-in-front, which creates a token for the operator.");
  return local_operator;
}

result<caller> admit(const http::request& r, const services& node, const access_rules& rules, access needed) {
  if (needed.needs == access::role::anyone)
    return caller{};
  if (node.cluster && !rules.need_token && token_of(r, rules).empty()
      && cluster::policy_requires_token(*node.newest(), node.actors.archive.get()))
    return identify(r, *node.newest(), {true, rules.cookie}, node.clock());
  const auto secret = node.options.auth_url.empty() ? "" : token_of(r, rules);
  WEIR_TRY(const auto token, credentials::token_behind(*node.newest(), secret, node.clock()));
  WEIR_TRY(auto who, token.empty() ? identify(r, *node.newest(), rules, node.clock())
                                   : local_or_remote_caller(node, token_hash(token)));
  WEIR_CHECK(authorize(who, needed));
  node.uses->note(who.token_hash, node.clock());
  requests_of(node).set_caller(r, who);
  return who;
}

} // namespace weir::api
