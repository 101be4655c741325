// The IPFS connector. It runs each request on a thread of its own, against the node's store or a Kubo daemon.
#include "actors/cluster/replication/components.hpp"
#include "actors/cluster/replication/pins.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/request.hpp"

#include <sstream>

#include <caf/typed_event_based_actor.hpp>
#include <caf/typed_response_promise.hpp>

namespace weir::cluster {

namespace connecting {

using task_actor = caf::typed_actor<caf::replies_to<atom::start>::with<nothing>>;

task_actor::behavior_type task(task_actor::pointer self, std::function<status()> work) {
  return {[self, work = std::move(work)](atom::start) {
    self->quit();
    return reply(work());
  }};
}

template <class Answer>
caf::result<Answer> in_thread(ipfs_connector_actor::pointer self, const domain& d,
                              std::function<result<Answer>()> compute) {
  constexpr auto no_timeout = caf::infinite; // infinite: the time grows with the DAG, and a fetch has its own timeout
  auto promise = self->make_response_promise<Answer>();
  auto answer = std::make_shared<Answer>();
  std::function<status()> work = [answer, compute = std::move(compute)]() -> status {
    WEIR_TRY(*answer, compute());
    return {};
  };
  const auto thread = d.detach ? self->spawn<caf::detached>(task, work) : self->spawn(task, work);
  request_by(
      self, thread, no_timeout, [promise, answer](nothing) mutable { promise.deliver(std::move(*answer)); },
      [promise](const caf::error& e) mutable { promise.deliver(e); }, atom::start_v);
  return promise;
}

result<nothing> as_result(const status& outcome) {
  return outcome ? result<nothing>{nothing{}} : outcome.error();
}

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

ipfs_connector_actor::behavior_type connector(ipfs_connector_actor::pointer self, domain d) {
  prepare(self);
  const auto parts = d.cluster->replication->parts; // a task may outlive the actors
  self->attach_functor([parts, stopping = d.stopping] {
    if (stopping->load())
      parts->ipfs().stop();
  });
  auto usage = [self, d, parts](std::uint64_t repo_usage::*field) {
    return in_thread<byte_count>(self, d, [parts, field]() -> result<byte_count> {
      WEIR_TRY(const auto all, parts->ipfs().usage());
      return byte_count{all.*field};
    });
  };
  return {
      [self, d, parts](const fetch_replica& request) {
        auto peers = request.object.pin.external ? other_ipfs_nodes(*d.cluster) : std::vector<std::string>{};
        return in_thread<replica_size>(
            self, d, [parts, request, peers] { return backend_of(*parts, request.object).pin(request, peers); });
      },
      [self, d, parts](const release_replica& request) {
        return in_thread<nothing>(self, d, [parts, request] { return as_result(unpin(*parts, request.id)); });
      },
      [self, d, parts](const check_replica& request) {
        return in_thread<nothing>(self, d, [parts, request] {
          auto& backend = backend_of(*parts, request.object);
          return as_result(request.on_read ? backend.verify(request.object, request.on_read)
                                           : backend.check(request.object));
        });
      },
      [self, d, parts](atom::identify) {
        return in_thread<ipfs_identity>(self, d, [parts] { return parts->ipfs().identity(); });
      },
      [self, d, parts](const list_ipfs_pins& request) {
        return in_thread<text_list>(self, d, [parts, request] { return parts->ipfs().pins(request); });
      },
      [self, d, parts](atom::dial) {
        return in_thread<nothing>(
            self, d, [parts, peers = other_ipfs_nodes(*d.cluster)] { return as_result(parts->ipfs().connect(peers)); });
      },
      [self, d, parts](atom::swarm) {
        return in_thread<text_list>(self, d, [parts] { return parts->ipfs().swarm_peers(); });
      },
      [self, d, parts](atom::config_key, const std::string& path) {
        return in_thread<text_list>(self, d, [parts, path]() -> result<text_list> {
          WEIR_TRY(auto value, parts->ipfs().config_key(path));
          return text_list{{std::move(value)}};
        });
      },
      [usage](atom::free_space) { return usage(&repo_usage::free_bytes); },
      [usage](atom::repo_size) { return usage(&repo_usage::used_bytes); },
  };
}

} // namespace connecting

ipfs_connector_actor spawn_ipfs_connector(caf::actor_system& system, domain d) {
  return system.spawn(connecting::connector, std::move(d));
}

} // namespace weir::cluster
