#include "node/config/swarm_settings.hpp"

#include "adapters/ipfs/network_fetcher.hpp"
#include "adapters/libp2p/core/transport_address.hpp"
#include "adapters/libp2p/host/resolver.hpp"
#include "messages/types/text.hpp"
#include "messages/types/units.hpp"

namespace weir {

namespace {

status into_checked_list(std::vector<std::string>& list, const std::string& text, bool (*is_valid)(const std::string&),
                         const char* rule) {
  list.clear();
  for (const auto& item : split_at(text, ','))
    if (!is_valid(list.emplace_back(trim_spaces(item))))
      return fail(errc::invalid_argument, rule, item);
  return {};
}

} // namespace

status into_listen_addresses(std::vector<std::string>& list, const std::string& text) {
  auto is_valid = [](const std::string& item) {
    const auto address = libp2p::multiaddr::parse(item);
    return address && libp2p::endpoint_of(*address);
  };
  return into_checked_list(
      list, text, is_valid,
      "The address must be a TCP multiaddr, as in /ip4/0.0.0.0/tcp/4001 or /ip6/::/tcp/4001, or one of "
      "QUIC or WebSocket, as in /ip4/0.0.0.0/udp/4001/quic-v1 or /ip4/0.0.0.0/tcp/4002/ws.");
}

status into_multiaddrs(std::vector<std::string>& list, const std::string& text) {
  auto is_valid = [](const std::string& item) {
    return libp2p::multiaddr::parse(item) && item.find("/p2p/") == std::string::npos;
  };
  return into_checked_list(list, text, is_valid,
                           "The address must be a multiaddr without /p2p/ID, as in /dns4/example.com/tcp/4001.");
}

status into_bootstrap_peers(std::vector<std::string>& list, const std::string& text) {
  auto is_valid = [](const std::string& item) {
    return item == "public" || libp2p::peer_info::parse(item)
           || libp2p::is_peer_list(libp2p::multiaddr::parse(item).value_or({}));
  };
  return into_checked_list(list, text, is_valid,
                           "A bootstrap peer must be `public` or a multiaddr that ends in /p2p/ID, or /dnsaddr/HOST.");
}

status into_peer_ids(std::vector<std::string>& list, const std::string& text) {
  return into_checked_list(
      list, text, [](const std::string& item) { return libp2p::peer_id::parse(item).ok(); },
      "The value must be a peer id, as `weir swarm id` or `ipfs id` prints it.");
}

status into_gateway_urls(std::vector<std::string>& list, const std::string& text) {
  list.clear();
  for (const auto& item : split_at(text, ',')) {
    const auto origin = ipfs::origin::parse(std::string{trim_spaces(item)});
    if (!origin || origin->peer)
      return fail(errc::invalid_argument, "A gateway must be an http or https URL without credentials or a query.");
    list.push_back(origin->gateway);
  }
  return {};
}

status into_number_between(std::uint64_t& value, const std::string& text, std::uint64_t min, std::uint64_t max) {
  WEIR_TRY(value, parse_number(text));
  if (value < min || value > max)
    return fail(errc::invalid_argument,
                "The number must be between " + std::to_string(min) + " and " + std::to_string(max) + ".", text);
  return {};
}

std::map<std::string, std::string> swarm_settings_in_force(const node_options& o) {
  return {{"swarm", join_with(o.swarm, ",")},
          {"swarm-security", o.swarm_security},
          {"swarm-connections", std::to_string(o.swarm_connections)},
          {"bootstrap", join_with(o.bootstrap, ",")},
          {"share", o.share},
          {"allow-peers", join_with(o.allow_peers, ",")},
          {"fetch-gateways", join_with(o.fetch_gateways, ",")},
          {"fetch-timeout", std::to_string(o.fetch_timeout_s)},
          {"max-fetch-size", std::to_string(o.max_fetch_size)},
          {"private-origins", o.private_origins ? "true" : "false"}};
}

} // namespace weir
