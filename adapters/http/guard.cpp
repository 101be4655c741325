#include "adapters/http/guard.hpp"

#include <algorithm>
#include <array>

namespace weir::http {

namespace {

bool loopback(std::string_view host) {
  if (host == "localhost" || host == "::1")
    return true;
  return host.starts_with("127.") && host.find_first_not_of("0123456789.") == std::string_view::npos;
}

bool listed(const std::vector<std::string>& list, std::string_view text) {
  return std::any_of(list.begin(), list.end(), [&](const auto& each) { return same_name(each, text); });
}

bool same_origin(std::string_view origin, std::string_view host) {
  auto mark = origin.find("://");
  return mark != std::string_view::npos && same_name(origin.substr(mark + 3), host);
}

/// What a browser says of where a request comes from. "same-site" is another
/// port of this host: the gateway, which serves what strangers uploaded.
status check_origin(const guard_rules& rules, const request& what) {
  auto origin = what.header("Origin");
  auto site = what.header("Sec-Fetch-Site");
  // A browser that says so has compared them itself: a proxy may have put another name into Host.
  bool same = site == "same-origin";
  if (origin && !same && !same_origin(*origin, what.host) && !listed(rules.origins, *origin))
    return fail(errc::forbidden, "This request is not allowed from a web page of another origin.",
                std::string{*origin});
  bool own = !site || same || *site == "none" || (origin && listed(rules.origins, *origin));
  bool link = what.header("Sec-Fetch-Mode") == "navigate" && (what.verb == method::get || what.verb == method::head);
  if (!own && !link)
    return fail(errc::forbidden, "This request is not allowed from a web page of another origin.", std::string{*site});
  return {};
}

} // namespace

status check_guard(const guard_rules& rules, const request& what) {
  if (!rules.any_host) {
    auto host = parse_host_port(what.host);
    if (!host || (!loopback(host->host) && !listed(rules.hosts, host->host)))
      return fail(errc::forbidden,
                  "The Host header must name this machine's loopback address. Behind a proxy that forwards another "
                  "host name, start the node with --tls-in-front.",
                  what.host, "localhost, 127.0.0.1");
  }
  return rules.same_origin ? check_origin(rules, what) : status{};
}

bool came_through_proxy(const request& what) {
  constexpr auto names = std::to_array<std::string_view>(
      {"Forwarded", "Via", "X-Real-IP", "X-Client-IP", "True-Client-IP", "CF-Connecting-IP", "CDN-Loop"});
  constexpr std::string_view prefix = "X-Forwarded-";
  const auto is_mark = [&](const headers::field& field) {
    return same_name(std::string_view{field.name}.substr(0, prefix.size()), prefix)
           || std::ranges::any_of(names, [&](std::string_view name) { return same_name(name, field.name); });
  };
  if (std::any_of(what.fields.begin(), what.fields.end(), is_mark))
    return true;
  // A bare `proxy_pass` of nginx adds no header, but starts with Host and `Connection: close`, by default over
  // HTTP/1.0. An HTTP/1.0 client has no reason to ask for a close, and a browser never does. Other clients do.
  const auto first = what.fields.begin();
  const bool starts_like_nginx = what.fields.size() >= 2 && same_name(first[0].name, "Host")
                                 && same_name(first[1].name, "Connection") && has_token(first[1].value, "close");
  return starts_like_nginx && (what.http_1_0 || what.fields.has("Sec-Fetch-Site"));
}

handler guarded(guard_rules rules, handler next) {
  return [rules = std::move(rules), next = std::move(next)](exchange_ptr x) {
    auto checked = check_guard(rules, x->request());
    if (!checked)
      return x->respond(response::problem(checked.error()));
    next(std::move(x));
  };
}

} // namespace weir::http
