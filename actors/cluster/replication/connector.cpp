// The IPFS connector. It runs each request on the pool, against the node's store or a Kubo daemon.
#include "actors/cluster/replication/component_actors.hpp"
#include "actors/cluster/replication/respond.hpp"
#include "actors/model/replicas/pins.hpp"
#include "actors/support/prepare.hpp"

#include <sstream>

#include <caf/typed_event_based_actor.hpp>

namespace weir::cluster {

namespace connecting {

ipfs_backend& backend_of(const components& parts, const replicated_object& object) {
  return object.pin.external ? parts.ipfs() : *parts.own_store;
}

std::vector<std::string> other_ipfs_nodes(const cluster_context& cluster) {
  std::vector<std::string> addresses;
  const auto reports = components_of(cluster).reports();
  for (const auto& [id, report] : *reports) {
    std::istringstream words{value_of(report.metrics, metrics::ipfs)};
    for (std::string address; id != cluster.self && report.responsive && words >> address;)
      addresses.push_back(address);
  }
  return addresses;
}

status unpin(const components& parts, const object_id& id) {
  WEIR_TRY(const auto root, cid::parse(name_of(id)));
  const auto owner = owner_of_pin(id);
  if (parts.kubo && owner == external_pin_owner)
    WEIR_CHECK(parts.kubo->unpin(owner, root));
  return parts.own_store->unpin(owner, root);
}

/// Contents and pieces are in the node's own store, so a Kubo daemon's disk is a second limit.
result<byte_count> usage_of(const components& parts, std::uint64_t repo_usage::*field) {
  WEIR_TRY(auto usage, parts.own_store->usage());
  if (parts.kubo) {
    WEIR_TRY(const auto daemon, parts.kubo->usage());
    usage = {usage.used_bytes + daemon.used_bytes, std::min(usage.free_bytes, daemon.free_bytes)};
  }
  return byte_count{usage.*field};
}

status check(const components& parts, const check_replica& request) {
  auto& backend = backend_of(parts, request.object);
  return request.on_read ? backend.verify(request.object, request.on_read) : backend.check(request.object);
}

result<text_list> config_key(const components& parts, const std::string& path) {
  WEIR_TRY(auto value, parts.ipfs().config_key(path));
  return text_list{{std::move(value)}};
}

ipfs_connector_actor::behavior_type connector(ipfs_connector_actor::pointer self, domain d) {
  prepare(self);
  const auto parts = d.cluster->replication->parts; // work on the pool may outlive the actors
  self->attach_functor([parts, stopping = d.stopping] {
    if (stopping->load())
      parts->ipfs().stop();
  });
  // Measurements have their own lane, so that they go on while fetches fill theirs.
  auto slow = [self, pool = d.pool](auto work) { return respond_from_pool(self, *pool, pool_lane::transfer, work); };
  auto quick = [self, pool = d.pool](auto work) { return respond_from_pool(self, *pool, pool_lane::file, work); };
  return {
      [slow, parts, cluster = d.cluster](const fetch_replica& request) {
        auto peers = request.object.pin.external ? other_ipfs_nodes(*cluster) : std::vector<std::string>{};
        return slow([parts, request, peers] { return backend_of(*parts, request.object).pin(request, peers); });
      },
      [slow, parts](const release_replica& request) {
        return slow([parts, request] { return unpin(*parts, request.id); });
      },
      [slow, parts](const check_replica& request) { return slow([parts, request] { return check(*parts, request); }); },
      [quick, parts](atom::identify) { return quick([parts] { return parts->ipfs().identity(); }); },
      [slow, parts](const list_ipfs_pins& request) {
        return slow([parts, request] { return parts->ipfs().pins(request); });
      },
      [slow, parts, cluster = d.cluster](atom::dial) {
        return slow([parts, peers = other_ipfs_nodes(*cluster)] { return parts->ipfs().connect(peers); });
      },
      [quick, parts](atom::swarm) { return quick([parts] { return parts->ipfs().swarm_peers(); }); },
      [quick, parts](atom::config_key, const std::string& path) {
        return quick([parts, path] { return config_key(*parts, path); });
      },
      [quick, parts](atom::free_space) { return quick([parts] { return usage_of(*parts, &repo_usage::free_bytes); }); },
      [quick, parts](atom::repo_size) { return quick([parts] { return usage_of(*parts, &repo_usage::used_bytes); }); },
  };
}

} // namespace connecting

ipfs_connector_actor spawn_ipfs_connector(caf::actor_system& system, domain d) {
  return system.spawn(connecting::connector, std::move(d));
}

} // namespace weir::cluster
