// The informers. Each measures one thing about this member when it is asked.
#include "actors/cluster/replication/component_actors.hpp"
#include "actors/cluster/replication/respond.hpp"
#include "actors/support/prepare.hpp"

#include <caf/typed_event_based_actor.hpp>

namespace weir::cluster {

namespace informing {

constexpr std::chrono::minutes connector_timeout{1};

using probe = std::function<task<std::string>()>;

probe transfer_rate(const node_probes& probes, caf::actor_clock& clock) {
  return [total_bytes = probes.bytes_transferred, &clock, bytes = std::uint64_t{0},
          time = clock.now()]() mutable -> task<std::string> {
    const auto total = total_bytes ? total_bytes() : 0;
    const auto now = clock.now();
    const std::chrono::duration<double> elapsed = now - std::exchange(time, now);
    const auto moved = static_cast<double>(total - std::min(total, std::exchange(bytes, total)));
    return std::to_string(static_cast<std::uint64_t>(moved / std::max(elapsed.count(), 0.05)));
  };
}

std::string addresses_text(const ipfs_identity& identity) {
  std::string text;
  for (const auto& address : identity.addresses)
    text.append(text.empty() ? "" : " ").append(address);
  return text;
}

task<std::string> measure(caf::scheduled_actor* self, const cluster_context& cluster, const std::string& name) {
  const auto& parts = components_of(cluster);
  auto count_text = [](const byte_count& count) { return std::to_string(count.bytes); };
  if (name == metrics::free_space)
    return ask_actor(self, connector_timeout, parts.connector, atom::free_space_v).map(count_text);
  if (name == metrics::repo_size)
    return ask_actor(self, connector_timeout, parts.connector, atom::repo_size_v).map(count_text);
  if (name == metrics::ipfs)
    return ask_actor(self, connector_timeout, parts.connector, atom::identify_v).map(&addresses_text);
  if (name == metrics::queue)
    return std::to_string(parts.queue_length.load());
  std::string text;
  for (const auto& [tag, value] : cluster.settings.tags)
    text.append(text.empty() ? "" : ",").append(tag).append("=").append(value);
  return text;
}

informer_actor::behavior_type informer(informer_actor::pointer self, domain d, std::string name) {
  prepare(self);
  const auto read = name == metrics::bandwidth ? transfer_rate(components_of(*d.cluster).probes, self->clock())
                                               : probe{[self, d, name] { return measure(self, *d.cluster, name); }};
  auto to_metric = [name, id = d.cluster->self, wall = d.world.wall](std::string value) {
    return metric{name, id, std::move(value), wall()};
  };
  return {
      [name](atom::identify) { return name; },
      [self, read, to_metric](atom::get) { return respond_with(self, read().map(to_metric)); },
  };
}

} // namespace informing

informer_actor spawn_informer(caf::actor_system& system, domain d, std::string name) {
  return system.spawn(informing::informer, std::move(d), std::move(name));
}

} // namespace weir::cluster
