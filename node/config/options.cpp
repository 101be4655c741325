#include "node/config/options.hpp"

#include "node/config/cluster_settings.hpp"
#include "node/config/job_settings.hpp"
#include "node/config/reachability_settings.hpp"
#include "node/config/serving_settings.hpp"

#include <algorithm>
#include <array>
#include <set>

namespace weir {

bool is_loopback(std::string_view address) {
  if (address.starts_with('['))
    return address.starts_with("[::1]");
  auto host = address.substr(0, address.find(':'));
  bool numbers = std::all_of(host.begin(), host.end(), [](char c) { return c == '.' || (c >= '0' && c <= '9'); });
  return host == "localhost" || (numbers && host.starts_with("127."));
}

bool needs_token(const node_options& options, std::string_view address) {
  return options.require_token.value_or(!options.is_simulated) || options.tls_in_front || !is_loopback(address);
}

bool has_safe_defaults(const node_options& options) {
  return !options.auth_server && (!options.is_simulated || options.is_init_run);
}

std::string_view to_string(node_role role) {
  constexpr std::array<std::string_view, 3> names{"both", "api", "core"};
  return names.at(static_cast<std::size_t>(role));
}

status check_options(const node_options& o) {
  if (o.data.empty())
    return fail(errc::usage, "The data folder is required. Pass --data DIR.");
  if (o.devnet && !o.chain.empty())
    return fail(errc::usage, "--devnet cannot be combined with --chain: a data folder belongs to one network.");
  for (const auto& where : {o.api, o.gateway, o.kubo_api, o.s3, o.cluster.cluster_api, o.cluster.ipfs_proxy,
                            o.preparation_api, o.replication_api})
    if (!where.empty() && !is_loopback(where) && !o.tls_in_front)
      return fail(
          errc::usage,
          "A listener that is not on loopback needs TLS. Put a TLS proxy in front of it and pass --tls-in-front.",
          where);
  if (o.rpc_cert.empty() != o.rpc_key.empty())
    return fail(errc::usage, "--rpc-cert and --rpc-key must be given together.");
  if (!is_loopback(o.rpc) && o.rpc_cert.empty())
    return fail(errc::usage, "--rpc needs TLS when it is not on loopback. Pass --rpc-cert FILE and --rpc-key FILE.",
                o.rpc);
  if (o.swarm.empty() && !(o.bootstrap.empty() && o.swarm_announce.empty() && o.allow_peers.empty()))
    return fail(errc::usage, "--bootstrap, --swarm-announce and --allow-peers need --swarm.");
  WEIR_CHECK(check_reachability_settings(o));
  WEIR_CHECK(check_cluster_settings(o));
  WEIR_CHECK(check_serving_settings(o));
  if (!o.chain_token_file.empty() && o.chain.empty())
    return fail(errc::usage, "--chain-token-file needs --chain.");
  if (o.hot_layer != built_in_layer && !o.hot_layers.contains(o.hot_layer))
    return fail(errc::usage, "hot-layer names a layer that the configuration does not define.", o.hot_layer);
  std::set<std::string> layers;
  for (const auto& [name, layer] : o.hot_layers)
    layers.insert(name);
  WEIR_CHECK(check_schedulers(o.schedulers, layers));
  WEIR_CHECK(jobs_of(o.jobs));
  return check_hot_layers(o.hot_layers);
}

} // namespace weir
