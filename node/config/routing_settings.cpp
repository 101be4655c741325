#include "node/config/routing_settings.hpp"

#include "adapters/libp2p/routing/dns_txt.hpp"
#include "adapters/routing/paths.hpp"

namespace weir {

status into_router_urls(std::string& value, const std::string& text) {
  WEIR_CHECK(routing::parse_router_urls(text));
  value = text;
  return {};
}

status into_dnslink_map(std::string& value, const std::string& text) {
  WEIR_CHECK(routing::parse_dnslink_map(text));
  value = text;
  return {};
}

status into_dns_server(std::string& value, const std::string& text) {
  if (!text.empty())
    WEIR_CHECK(libp2p::parse_dns_server(text));
  value = text;
  return {};
}

std::map<std::string, std::string> routing_settings_in_force(const node_options& options) {
  return {{"dht", options.dht},
          {"routers", options.routers},
          {"ipni", options.ipni},
          {"dnslink", options.dnslink},
          {"dns-server", options.dns_server}};
}

} // namespace weir
