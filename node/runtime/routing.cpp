#include "node/runtime/routing.hpp"

#include "adapters/libp2p/routing/dns_txt.hpp"
#include "adapters/routing/paths.hpp"
#include "adapters/routing/router.hpp"
#include "node/operations/ipfs/ipfs_services.hpp"
#include "node/support/wall_clock.hpp"

namespace weir {

namespace {

constexpr const char* public_delegated_router = "https://delegated-ipfs.dev";
constexpr const char* public_ipni_indexer = "https://cid.contact";

result<routing::router_options> router_settings(const node_options& options, const api::ipfs_services& ipfs,
                                                const std::string& devnet_url) {
  routing::router_options chosen;
  chosen.host = options.dht == "off" ? nullptr : ipfs.host.get();
  chosen.dht = options.dht;
  chosen.bootstrap_peers = ipfs.bootstrap_peers;
  WEIR_TRY(chosen.routers, routing::parse_router_urls(options.routers));
  WEIR_TRY(chosen.indexers, routing::parse_router_urls(options.ipni));
  if (options.routers.empty() && ipfs.public_network)
    chosen.routers.emplace_back(public_delegated_router);
  if (options.ipni.empty() && ipfs.public_network)
    chosen.indexers.emplace_back(public_ipni_indexer);
  if (options.ipni.empty() && !devnet_url.empty())
    chosen.indexers.push_back(devnet_url);
  WEIR_TRY(chosen.names.dnslinks, routing::parse_dnslink_map(options.dnslink));
  if (!options.dns_server.empty()) {
    WEIR_TRY(chosen.names.dns_server, libp2p::parse_dns_server(options.dns_server));
  }
  chosen.names.clock = wall_clock;
  return chosen;
}

result<std::string> canonical_content_path(std::string_view text) {
  WEIR_TRY(const auto path, routing::content_path::parse(text, "/ipfs/"));
  return path.text();
}

} // namespace

routing_runtime::routing_runtime(api::ipfs_services& ipfs) : ipfs_{ipfs} {}

routing_runtime::~routing_runtime() {
  ipfs_.fetcher->set_provider_finder({});
  if (ipfs_.gateway_fetcher)
    ipfs_.gateway_fetcher->set_provider_finder({});
  if (ipfs_.host)
    ipfs_.host->set_address_finder({});
  services->parts.router = routing::router_actor{}; // the actor system waits for every handle
}

result<std::unique_ptr<routing_runtime>> routing_runtime::start(caf::actor_system& system, const node_options& options,
                                                                const std::filesystem::path& data,
                                                                std::shared_ptr<records::record_store> records,
                                                                api::ipfs_services& ipfs,
                                                                const std::string& devnet_url) {
  WEIR_TRY(auto settings, router_settings(options, ipfs, devnet_url));
  settings.names.records = std::move(records);
  settings.dht_folder = data / "dht";
  auto started = std::make_unique<routing_runtime>(ipfs);
  auto& [parts, keys] = *started->services;
  parts.announces_roots = settings.host != nullptr;
  parts.announces_files = options.provide == "files";
  parts.is_denied = [&ipfs](const cid& block) { return ipfs.denied.contains(block); };
  parts.announces_names = parts.announces_roots || !settings.routers.empty();
  keys = std::make_shared<routing::keyring>(data / "ipns", ipfs.identity_file);
  parts.sign = std::bind_front(&routing::keyring::sign, keys);
  parts.names = {.own_name = std::bind_front(&routing::keyring::own_name, keys),
                 .create_key = std::bind_front(&routing::keyring::create, keys),
                 .remove_key = std::bind_front(&routing::keyring::remove, keys),
                 .import_key = std::bind_front(&routing::keyring::import_key, keys),
                 .export_key = std::bind_front(&routing::keyring::export_key, keys),
                 .name_of_key = routing::name_of_private_key,
                 .canonical_name = routing::canonical_name,
                 .canonical_path = canonical_content_path,
                 .read_record = routing::read_record};
  WEIR_TRY(started->router_, routing::router::start(system, std::move(settings)));
  parts.router = started->router_->actor();
  for (const auto& fetcher : {ipfs.fetcher, ipfs.gateway_fetcher})
    if (fetcher)
      fetcher->set_provider_finder(std::bind_front(&routing::router::find_origins, started->router_.get()));
  if (ipfs.host)
    ipfs.host->set_address_finder(std::bind_front(&routing::router::find_addresses, started->router_.get()));
  return started;
}

} // namespace weir
