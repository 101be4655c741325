#include "actors/model/buckets/rules.hpp"
#include "actors/model/pieces/options.hpp"
#include "actors/model/providers/select.hpp"
#include "messages/types/text.hpp"
#include "messages/types/units.hpp"
#include "node/config/access_settings.hpp"
#include "node/config/archive_settings.hpp"
#include "node/config/auth_settings.hpp"
#include "node/config/cluster_settings.hpp"
#include "node/config/deal_settings.hpp"
#include "node/config/heartbeat_settings.hpp"
#include "node/config/job_settings.hpp"
#include "node/config/options.hpp"
#include "node/config/reachability_settings.hpp"
#include "node/config/recovered_settings.hpp"
#include "node/config/routing_settings.hpp"
#include "node/config/serving_settings.hpp"
#include "node/config/singularity.hpp"
#include "node/config/swarm_settings.hpp"
#include "node/config/values.hpp"
#include "node/config/version_settings.hpp"
#include "storage/filecoin/provider_filter.hpp"

#include <algorithm>
#include <array>

namespace weir {

namespace {

using text = const std::string&;

status into_role(node_role& role, text t) {
  for (auto r : {node_role::both, node_role::api, node_role::core})
    if (to_string(r) == t) {
      role = r;
      return {};
    }
  return fail(errc::invalid_argument, "The role must be api, core or both.", t);
}

status into_budget(node_options& o, text t) {
  o.is_budget_waived = t == "none";
  if (o.is_budget_waived) {
    o.budget_period = 0;
    return {};
  }
  auto slash = t.find('/');
  auto amount = token_amount::parse_fil(t.substr(0, slash));
  auto period = parse_duration(slash == std::string::npos ? "" : t.substr(slash + 1));
  if (!amount || amount->negative() || !period || *period <= 0)
    return fail(errc::invalid_argument, "The budget must be AMOUNT/DURATION, such as 10FIL/30d, or none.", t);
  o.budget = *amount;
  o.budget_period = *period;
  return {};
}

constexpr auto network_rows = std::to_array<setting>({
    {"data", "DIR", "folder for all data of the node, including its keys; required", "",
     [](node_options& o, text t) { return into_path(o.data, t); }},
    {"api", "HOST:PORT", "listen address of the dashboard and HTTP API; port 0 selects a free port", "127.0.0.1:3004",
     [](node_options& o, text t) { return into_address(o.api, t); }},
    {"api-url", "URL", "URL at which clients reach --api, for the links that commands print",
     "the address that a command uses",
     [](node_options& o, text t) { return into_http_url(o.api_url, t.substr(0, t.find_last_not_of('/') + 1)); }},
    {"gateway", "HOST:PORT", "listen address of the read-only IPFS gateway", "127.0.0.1:3005",
     [](node_options& o, text t) { return into_address(o.gateway, t); }},
    {"gateway-url", "URL", "URL at which clients reach --gateway", "http:// and the address of --gateway",
     [](node_options& o, text t) { return into_http_url(o.gateway_url, t.substr(0, t.find_last_not_of('/') + 1)); }},
    {"auth-url", "URL", "check users' tokens at this `weir auth-server`", "none",
     [](node_options& o, text t) { return into_auth_url(o.auth_url, t); }},
    {"s3", "HOST:PORT", "listen address of the S3 API", "off",
     [](node_options& o, text t) { return t.empty() ? (o.s3.clear(), status{}) : into_address(o.s3, t); }},
    {"s3-domain", "DOMAIN", "let the host name BUCKET.DOMAIN select an S3 bucket", "none",
     [](node_options& o, text t) { return o.s3_domain = ascii_lower(t), status{}; }},
    {"s3-url", "URL", "URL at which clients reach --s3", "http:// and the address of --s3",
     [](node_options& o, text t) { return into_http_url(o.s3_url, t.substr(0, t.find_last_not_of('/') + 1)); }},
    {"pieces", "HOST:PORT", "listen address from which providers download pieces", "127.0.0.1:3006",
     [](node_options& o, text t) { return into_address(o.pieces, t); }},
    {"rpc", "HOST:PORT",
     "TCP listen address of the Cap'n Proto API, which is also served on rpc.sock in the data folder",
     "a free port on 127.0.0.1, kept across restarts", [](node_options& o, text t) { return into_address(o.rpc, t); }},
    {"rpc-cert", "FILE", "TLS certificate (PEM) for --rpc; required off loopback", "none",
     [](node_options& o, text t) { return into_path(o.rpc_cert, t); }},
    {"rpc-key", "FILE", "private key (PEM) of --rpc-cert", "none",
     [](node_options& o, text t) { return into_path(o.rpc_key, t); }},
    {"public-url", "URL", "URL at which providers reach --pieces", "http:// and the address of --pieces",
     [](node_options& o, text t) {
       return into_http_url(o.public_url, t.substr(0, t.find_last_not_of('/') + 1)); // a path is put behind it
     }},
    {"swarm", "MULTIADDR,…",
     "listen addresses of the IPFS (libp2p) host, as in "
     "/ip4/0.0.0.0/tcp/4001,/ip4/0.0.0.0/udp/4001/quic-v1",
     "none, so the node has no peers", [](node_options& o, text t) { return into_listen_addresses(o.swarm, t); }},
    {"bootstrap", "MULTIADDR,…", "peers through which the node joins a network; `public` is the public IPFS network",
     "none", [](node_options& o, text t) { return into_bootstrap_peers(o.bootstrap, t); }},
    {"share", "public|all", "blocks that every peer may fetch: those below public roots, or all as Kubo does", "public",
     [](node_options& o, text t) {
       return into_choice(o.share, t, {"public", "all"});
     }},
    {"allow-peers", "PEER,…", "ids of the peers that may also fetch private blocks", "none",
     [](node_options& o, text t) { return into_peer_ids(o.allow_peers, t); }},
    {"fetch-gateways", "URL,…", "trustless gateways that fetches ask for blocks that no peer has", "none",
     [](node_options& o, text t) { return into_gateway_urls(o.fetch_gateways, t); }},
    {"fetch-timeout", "SECONDS", "time without a new block after which a fetch fails", "60",
     [](node_options& o, text t) { return into_number_between(o.fetch_timeout_s, t, 1, 604'800); }},
    {"max-fetch-size", "SIZE", "largest DAG that a fetch accepts", "1TiB",
     [](node_options& o, text t) { return into(o.max_fetch_size, parse_size(t)); }},
    {"private-origins", "", "allow users to fetch from loopback and private addresses", "off",
     [](node_options& o, text t) { return into_switch(o.private_origins, t); }},
    {"dht", "auto|client|server|off", "role in the DHT; auto serves the public one only with a public address", "auto",
     [](node_options& o, text t) {
       return into_choice(o.dht, t, {"auto", "client", "server", "off"});
     }},
    {"routers", "URL,…", "delegated HTTP routers, or none", "https://delegated-ipfs.dev with --bootstrap public",
     [](node_options& o, text t) { return into_router_urls(o.routers, t); }},
    {"ipni", "URL,…", "IPNI indexers, or none", "https://cid.contact with --bootstrap public, and that of --devnet",
     [](node_options& o, text t) { return into_router_urls(o.ipni, t); }},
    {"dnslink", "DOMAIN=PATH,…", "DNSLinks that take precedence over DNS", "none",
     [](node_options& o, text t) { return into_dnslink_map(o.dnslink, t); }},
    {"dns-server", "IPV4:PORT", "DNS server for DNSLink lookups", "the system's",
     [](node_options& o, text t) { return into_dns_server(o.dns_server, t); }},
});

constexpr auto cluster_rows = std::to_array<setting>({
    {"cluster", "", "make this data folder, with all its data, the first member of a cluster", "off",
     [](node_options& o, text t) { return into_switch(o.cluster.create, t); }},
    {"join", "TOKEN", "join a cluster with a token from `weir cluster invite`; the data folder must be new", "none",
     [](node_options& o, text t) { return o.cluster.join = trim_spaces(t), status{}; }},
    {"join-file", "FILE", "file with the token for --join, which keeps it out of the process list", "none",
     [](node_options& o, text t) { return into_path(o.cluster.join_file, t); }},
    {"member-name", "NAME", "name of this member of a cluster", "its earlier name, or that of the data folder",
     [](node_options& o, text t) { return into_member_name(o.cluster.member_name, t); }},
    {"member-tags", "NAME=VALUE,…", "where this member is, as in region=eu,rack=4; copies are spread over tags", "none",
     [](node_options& o, text t) { return into_member_tags(o.cluster.tags, t); }},
    {"election-timeout", "DURATION", "time without a leader after which a member calls an election", "300ms",
     [](node_options& o, text t) { return into_milliseconds(o.cluster.election_timeout_ms, t, 100, 60'000); }},
    {"replication", "NUMBER", "members of a cluster that hold a copy of each pin and content", "3",
     [](node_options& o, text t) { return into_number_between(o.cluster.replication, t, 1, 100); }},
    {"ack-replicas", "NUMBER", "members that must have an upload before it is acknowledged; at most --replication", "2",
     [](node_options& o, text t) { return into_number_between(o.cluster.ack_replicas, t, 1, 100); }},
    {"failure-grace", "DURATION", "how long a member may be down before its data is copied elsewhere", "10m",
     [](node_options& o, text t) { return into(o.cluster.failure_grace_s, parse_seconds(t)); }},
    {"repair-rate", "NUMBER", "pins and contents that repair and rebalancing may move per second", "100",
     [](node_options& o, text t) { return into_number_between(o.cluster.repair_rate, t, 1, 1'000'000); }},
    {"scrub-interval", "DURATION", "pause between two verifications of all local copies; 0 turns them off", "7d",
     [](node_options& o, text t) { return into(o.cluster.scrub_interval_s, parse_seconds(t)); }},
    {"scrub-rate", "RATE", "how fast such a verification reads; 0 is no limit", "32MiB",
     [](node_options& o, text t) { return into(o.cluster.scrub_rate, parse_rate(t)); }},
    {"disk-limit", "SIZE", "size above which the cluster allocates nothing to this member", "the size of the disk",
     [](node_options& o, text t) { return into(o.cluster.disk_limit, parse_size(t)); }},
    {"metric-interval", "DURATION", "time between two reports of this member's health and free space", "1s",
     [](node_options& o, text t) { return into_milliseconds(o.cluster.metric_interval_ms, t, 50, 3'600'000); }},
    {"cluster-ipfs", "URL", "RPC API of a Kubo daemon that holds this member's cluster pins", "the node's own store",
     [](node_options& o, text t) { return into_http_url(o.cluster.ipfs_api, t); }},
    {"cluster-api", "HOST:PORT", "listen address of ipfs-cluster's REST API", "off",
     [](node_options& o, text t) { return into_address(o.cluster.cluster_api, t); }},
    {"ipfs-proxy", "HOST:PORT", "listen address of Kubo's RPC API with pins that go to the cluster", "off",
     [](node_options& o, text t) { return into_address(o.cluster.ipfs_proxy, t); }},
});

constexpr auto storage_rows = std::to_array<setting>({
    {"devnet", "", "run a simulated chain and eight providers inside the node", "off",
     [](node_options& o, text t) { return into_switch(o.devnet, t); }},
    {"chain", "URL", "JSON-RPC endpoint of a Lotus node or gateway (http or https)", "none, so no deals are made",
     [](node_options& o, text t) { return into_http_url(o.chain, t); }},
    {"chain-token-file", "FILE", "file with the API token for --chain", "none",
     [](node_options& o, text t) { return into_path(o.chain_token_file, t); }},
    {"wallet-key-file", "FILE",
     "key file or passphrase file that encrypts the wallet keys; WEIR_WALLET_PASSPHRASE is an "
     "alternative",
     "a generated key file in the data folder",
     [](node_options& o, text t) { return into_path(o.wallet_key_file, t); }},
    {"role", "api|core|both",
     "api takes clients and core makes deals; a single node needs both, and a cluster a core member", "both",
     [](node_options& o, text t) { return into_role(o.role, t); }},
    {"tls-in-front", "",
     "a TLS proxy is in front of --api and --gateway, so no setting waives their token; required off "
     "loopback",
     "off", [](node_options& o, text t) { return into_switch(o.tls_in_front, t); }},
    {"log-level", "LEVEL", "trace, debug, info, warn, error or off", "info",
     [](node_options& o, text t) {
       return into_choice(o.log_level, t, {"trace", "debug", "info", "warn", "error", "off"});
     }},
    {"bucket-size", "SIZE", "default size at which a bucket is packed", "16GiB",
     [](node_options& o, text t) { return into(o.bucket_size, parse_size(t)); }},
    {"keep-free", "SIZE", "offload the oldest safe data while the disk has less free, or work waits for room; 0 is off",
     "off", [](node_options& o, text t) { return into(o.keep_free, parse_size(t == "off" || t == "none" ? "0" : t)); }},
    {"min-free", "SIZE", "new data waits instead of leaving less than this free on the disk; 0 is off", "off",
     [](node_options& o, text t) { return into(o.min_free, parse_size(t == "off" || t == "none" ? "0" : t)); }},
    {"offload-early", "",
     "while work waits for room, --keep-free offloads warm pieces that lack only their first proof", "off",
     [](node_options& o, text t) { return into_switch(o.offload_early, t); }},
    {"upload-limit", "RATE", "maximum rate of uploads to providers, as in 20Mbit; at least 32KiB/s; 0 is off", "off",
     [](node_options& o, text t) { return into_rate_limit(o.upload_limit, t); }},
    {"download-limit", "RATE", "maximum rate of downloads from providers, as in 2MiB/s; at least 32KiB/s; 0 is off",
     "off", [](node_options& o, text t) { return into_rate_limit(o.download_limit, t); }},
    {"small-block", "SIZE",
     "blocks up to this size, at most 1MiB, share pack files; 0 stores each as a file, as Kubo does", "64KiB",
     [](node_options& o, text t) { return into_small_block(o.small_block, t); }},
    {"reference-root", "DIR[:DIR…]", "folders whose files `weir add --reference` may use without copying", "none",
     [](node_options& o, text t) { return into_folders(o.reference_root, t); }},
    {"max-piece", "SIZE", "largest padded piece size, a power of two up to 64GiB", "32GiB",
     [](node_options& o, text t) { return into_piece_size(o.max_piece, t); }},
    {"max-price", "AMOUNT", "maximum storage price per GiB and epoch", "0.00000005FIL",
     [](node_options& o, text t) { return into(o.max_price, token_amount::parse_fil(t)); }},
    {"max-fee", "AMOUNT", "maximum gas fee of one chain message, including replacements of a stuck one", "0.07FIL",
     [](node_options& o, text t) { return into_max_fee(o.max_fee, t); }},
    {"chain-rate", "NUMBER", "maximum calls per minute to --chain; 0 means no limit until the endpoint answers 429",
     "0", [](node_options& o, text t) { return into(o.chain_rate, parse_number(t)); }},
    {"budget", "AMOUNT/DURATION", "spending cap for the deals made in any such period, as in 10FIL/30d, or none",
     "the last cap; without one, a new node pays for no deal", into_budget},
    {"allow-padding", "", "pay for pieces that are over 90 % padding without `weir piece approve`", "off",
     [](node_options& o, text t) { return into_switch(o.allow_padding, t); }},
    {"auto-deposit", "", "deposit the USDFC that arrives in the wallet, while `weir warm budget` limits the node",
     "off", [](node_options& o, text t) { return into_switch(o.archive.auto_deposit, t); }},
    {"providers", "ID,…", "make deals only with these providers; they need not be in the power table", "any provider",
     [](node_options& o, text t) { return into(o.providers, parse_providers(split_provider_list(t))); }},
    {"exclude-providers", "ID,…", "make no new deals with these providers", "none",
     [](node_options& o, text t) { return into(o.exclude_providers, parse_providers(split_provider_list(t))); }},
    {"devnet-seed", "NUMBER", "random seed of a new devnet", "1",
     [](node_options& o, text t) { return into(o.devnet_seed, parse_number(t)); }},
    {"devnet-profile", "small|real|public",
     "provider limits of a new devnet: suited to small test data, like the real network, or that with "
     "its finality too",
     "small", [](node_options& o, text t) { return into_choice(o.devnet_profile, t, {"small", "real", "public"}); }},
    {"hot-layer", "NAME", "hot layer of the default FFS scheduler, defined in the configuration file",
     "store, the built-in layer", [](node_options& o, text t) { return o.hot_layer = t, status{}; }},
    {"keep-jobs", "NUMBER", "finished FFS jobs kept per CID; 0 keeps all", "100",
     [](node_options& o, text t) { return into(o.history.jobs, parse_number(t)); }},
    {"keep-jobs-for", "DURATION",
     "delete finished FFS jobs older than this, except the newest of each CID; 0d keeps all", "365d",
     [](node_options& o, text t) { return into(o.history.age, parse_duration(t)); }},
    {"keep-log", "NUMBER", "FFS log lines kept per CID; 0 keeps all", "1000",
     [](node_options& o, text t) { return into(o.history.lines, parse_number(t)); }},
    {"ffs-first-funds", "AMOUNT",
     "amount sent from the node's default address to each new FFS instance; 0FIL sends nothing", "0.25FIL",
     [](node_options& o, text t) { return into_gift(o.ffs_first_funds, t); }},
    {"ffs-share-address", "", "give new FFS instances no address, so that the node pays for their deals", "off",
     [](node_options& o, text t) { return into_switch(o.ffs_share_address, t); }},
    {"private-webhooks", "", "allow webhooks to call loopback and private addresses", "off",
     [](node_options& o, text t) { return into_switch(o.private_webhooks, t); }},
    {"private-providers", "", "allow storage providers at loopback and private addresses", "off",
     [](node_options& o, text t) { return into_switch(o.private_providers, t); }},
    {"journal", "DURATION", "how long events and past revisions are kept; 0d keeps all", "0d",
     [](node_options& o, text t) { return into(o.journal_epochs, parse_duration(t)); }},
});

constexpr auto version_rows = std::to_array<setting>({
    {"versions", "", "new collections keep versions, by the --keep options below; the node keeps this setting",
     "the stored setting, which is --keep-within 30d --keep-monthly 12 --keep-yearly 10 at first, and "
     "off in a demo",
     [](node_options& o, text t) { return into_switch(o.versions.on, t); }},
    {"keep-last", "N", "new collections keep the newest N versions of each path", "",
     [](node_options& o, text t) { return into_keep_count(o.versions.keep.last, t); }},
    {"keep-hourly", "N", "new collections keep the state at the end of the last N hours", "",
     [](node_options& o, text t) { return into_keep_count(o.versions.keep.hourly, t); }},
    {"keep-daily", "N", "new collections keep the state at the end of the last N days", "",
     [](node_options& o, text t) { return into_keep_count(o.versions.keep.daily, t); }},
    {"keep-weekly", "N", "new collections keep the state at the end of the last N weeks", "",
     [](node_options& o, text t) { return into_keep_count(o.versions.keep.weekly, t); }},
    {"keep-monthly", "N", "new collections keep the state at the end of the last N months", "",
     [](node_options& o, text t) { return into_keep_count(o.versions.keep.monthly, t); }},
    {"keep-yearly", "N", "new collections keep the state at the end of the last N years", "",
     [](node_options& o, text t) { return into_keep_count(o.versions.keep.yearly, t); }},
    {"keep-within", "DURATION", "new collections keep every version for this long after it was replaced", "",
     [](node_options& o, text t) { return into_keep_within(o.versions, t); }},
});

std::vector<setting> listed_settings() {
  std::vector<setting> all;
  for (const auto part :
       std::initializer_list<std::span<const setting>>{network_rows, cluster_rows, storage_rows, version_rows})
    all.insert(all.end(), part.begin(), part.end());
  return all;
}

} // namespace

std::span<const setting> settings() {
  static const auto all = with_access_settings(with_heartbeat_settings(
      with_reachability_settings(with_serving_settings(with_deal_settings(with_stored_settings(listed_settings()))))));
  return all;
}

std::string setting_help(const setting& s) {
  return std::string{s.help} + (s.standard.empty() ? "" : " (default: " + std::string{s.standard} + ")");
}

status apply_setting(node_options& into, std::string_view name, const std::string& value) {
  if (name.starts_with("no-") && std::ranges::count(negatable_settings, name.substr(3)) > 0) {
    bool is_given = false;
    if (const auto read = into_switch(is_given, value); !read)
      return fail(read.error().code, std::string{name} + ": " + read.error().message, value);
    return is_given ? apply_setting(into, name.substr(3), "false") : status{};
  }
  note_recovered_setting(into, name, value);
  std::vector<std::string_view> names;
  if (is_singularity_setting(name))
    return apply_singularity_setting(into, name, value);
  if (auto dot = name.find('.'); dot != name.npos && name.substr(0, dot) == hot_layers_section)
    return apply_hot_layer(into.hot_layers, name.substr(dot + 1), value);
  else if (dot != name.npos && name.substr(0, dot) == schedulers_section)
    return apply_scheduler(into.schedulers, name.substr(dot + 1), value);
  else if (dot != name.npos && name.substr(0, dot) == "jobs")
    return apply_job(into.jobs, name.substr(dot + 1), value);
  for (const auto& s : settings()) {
    if (s.name == name) {
      auto done = s.apply(into, value);
      if (done)
        return {};
      auto e = done.error();
      e.message = std::string{name} + ": " + e.message;
      return e;
    }
    names.push_back(s.name);
  }
  return unknown_name("Unknown setting '" + std::string{name} + "'.", name, names);
}

std::map<std::string, std::string> settings_in_force(const node_options& o) {
  auto flag = [](bool b) { return std::string{b ? "true" : "false"}; };
  auto size = [](std::uint64_t said, std::uint64_t standard) { return std::to_string(said == 0 ? standard : said); };
  auto out = hot_layers_in_force(o.hot_layers);
  out.merge(schedulers_in_force(o.schedulers));
  for (const auto& [key, value] : o.jobs)
    out.emplace("jobs." + key, value);
  out.merge(stored_settings_in_force(o));
  out.merge(swarm_settings_in_force(o));
  out.merge(reachability_settings_in_force(o));
  out.merge(cluster_settings_in_force(o.cluster));
  out.merge(deal_settings_in_force(o));
  out.merge(heartbeat_settings_in_force(o));
  out.merge(access_settings_in_force(o));
  out.merge(routing_settings_in_force(o));
  out.merge(serving_settings_in_force(o));
  out.merge(version_settings_in_force(o));
  out.merge(singularity_settings_in_force(o));
  out.merge(std::map<std::string, std::string>{
      {"data", o.data},
      {"api", o.api},
      {"api-url", o.api_url},
      {"gateway", o.gateway},
      {"gateway-url", o.gateway_url},
      {"auth-url", o.auth_url},
      {"pieces", o.pieces},
      {"s3", o.s3},
      {"s3-domain", o.s3_domain},
      {"s3-url", o.s3_url},
      {"rpc", o.rpc},
      {"rpc-cert", o.rpc_cert},
      {"rpc-key", o.rpc_key},
      {"public-url", o.public_url},
      {"devnet", flag(o.devnet)},
      {"chain", o.chain.substr(0, o.chain.find('?'))}, // a token may stand behind
      {"chain-token-file", o.chain_token_file},
      {"wallet-key-file", o.wallet_key_file},
      {"role", std::string{to_string(o.role)}},
      {"tls-in-front", flag(o.tls_in_front)},
      {"log-level", o.log_level},
      {"hot-layer", o.hot_layer},
      {"keep-jobs", std::to_string(o.history.jobs)},
      {"keep-jobs-for", std::to_string(o.history.age) + "epochs"},
      {"keep-log", std::to_string(o.history.lines)},
      {"ffs-first-funds", o.ffs_first_funds.fil()},
      {"ffs-share-address", flag(o.ffs_share_address)},
      {"private-webhooks", flag(o.private_webhooks)},
      {"private-providers", flag(o.private_providers)},
      {"bucket-size", size(o.bucket_size, bucket_policy{}.threshold)},
      {"keep-free", std::to_string(o.keep_free)},
      {"min-free", std::to_string(o.min_free)},
      {"offload-early", flag(o.offload_early)},
      {"upload-limit", std::to_string(o.upload_limit)},
      {"download-limit", std::to_string(o.download_limit)},
      {"small-block", std::to_string(o.small_block)},
      {"reference-root", o.reference_root},
      {"max-piece", size(o.max_piece, piece_options{}.max_piece)},
      {"max-price", (o.max_price.zero() ? selection_limits{}.max_price : o.max_price).fil()},
      {"max-fee", o.max_fee.fil()},
      {"chain-rate", std::to_string(o.chain_rate)},
      {"budget", o.budget_period == 0 ? "none" : o.budget.fil() + "/" + std::to_string(o.budget_period) + "epochs"},
      {"allow-padding", flag(o.allow_padding)},
      {"providers", provider_list_text(o.providers)},
      {"exclude-providers", provider_list_text(o.exclude_providers)},
      {"devnet-seed", std::to_string(o.devnet_seed)},
      {"devnet-profile", o.devnet_profile},
      {"auto-deposit", flag(o.archive.auto_deposit)},
      {"journal", std::to_string(o.journal_epochs) + "epochs"}});
  return out;
}

} // namespace weir
