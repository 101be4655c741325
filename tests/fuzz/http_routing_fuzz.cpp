// Responses of HTTP routers, DNSLink records, content paths, the routing settings and `_redirects` files.
#include "adapters/gateway/redirects.hpp"
#include "adapters/routing/http_source.hpp"
#include "adapters/routing/paths.hpp"
#include "tests/fuzz/fuzz.hpp"

using namespace weir;

int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto text = as_text(bytes_view{data, size});
  fuzz::require(routing::parse_routes(text, "url").value_or({}).size() <= routing::max_routes);
  fuzz::require(routing::parse_route_line(text, "url").size() <= 1);
  for (const auto& path : {routing::content_path::parse(text, "/ipns/"), routing::choose_dnslink({std::string{text}})})
    if (path && path->text().size() <= routing::max_path_size)
      fuzz::require(routing::content_path::parse(path->text()).value_or({}).text() == path->text());
  for (const auto& [domain, path] : routing::parse_dnslink_map(text).value_or({}))
    fuzz::require(routing::is_domain(domain));
  for (const auto& url : routing::parse_router_urls(text).value_or({}))
    fuzz::require(!url.ends_with('/'));

  const auto request_path = text.substr(0, text.find('\n'));
  if (const auto rule = gateway::find_redirect(text.substr(request_path.size()), request_path).value_or({}))
    fuzz::require(rule->target.find_first_of("\r\n") == std::string::npos);
  return 0;
}
