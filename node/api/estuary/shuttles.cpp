#include "node/api/estuary/shuttles.hpp"

#include "actors/model/replicas/components.hpp"
#include "node/operations/ipfs/own_peer.hpp"

namespace weir::api::estuary {

namespace {

result<std::vector<shuttle>> cluster_shuttles(const services& node) {
  WEIR_TRY(const auto members, node.newest()->list<cluster::member>());
  auto reports = *cluster::components_of(*node.cluster).reports();
  std::vector<shuttle> all;
  for (const auto& [m, written] : members) {
    if (!m.core)
      continue;
    const auto& report = reports[m.id];
    const auto url = cluster::value_of(m.urls, "api");
    all.push_back({m.name, url.substr(url.rfind('/') + 1), m.id, m.addresses,
                   cluster::is_responsive(*node.cluster, m.id), report.received,
                   report.number(cluster::metrics::repo_size), report.number(cluster::metrics::free_space)});
  }
  return all;
}

} // namespace

task<std::vector<shuttle>> core_members(const context& c) {
  const auto& node = *c.node;
  if (node.cluster)
    return cluster_shuttles(node);
  if (node.options.role == node_role::api)
    return std::vector<shuttle>{};
  return own_peer::load(c).map([&node](const own_peer& self) {
    const auto figures = node.figures();
    return std::vector<shuttle>{{"local", node.options.api, self.id, self.listen_addresses(), true, node.clock(),
                                 figures.block_bytes + figures.piece_bytes, figures.free_bytes}};
  });
}

} // namespace weir::api::estuary
