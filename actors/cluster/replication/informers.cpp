// The informers. Each measures one thing about this member when the peer monitor asks.
#include "actors/cluster/replication/components.hpp"
#include "actors/support/prepare.hpp"

#include <caf/typed_event_based_actor.hpp>

namespace weir::cluster {

namespace informing {

using probe = std::function<result<std::string>()>;

/// Contents and pieces are in the node's own store, so a Kubo daemon's disk is a second limit.
result<repo_usage> usage_of(const components& parts) {
  WEIR_TRY(auto usage, parts.own_store->usage());
  if (parts.kubo) {
    WEIR_TRY(const auto daemon, parts.kubo->usage());
    usage = {usage.used_bytes + daemon.used_bytes, std::min(usage.free_bytes, daemon.free_bytes)};
  }
  return usage;
}

probe transfer_rate(const node_probes& probes, caf::actor_clock& clock) {
  return [total_bytes = probes.bytes_transferred, &clock, bytes = std::uint64_t{0},
          time = clock.now()]() mutable -> result<std::string> {
    const auto total = total_bytes ? total_bytes() : 0;
    const auto now = clock.now();
    const std::chrono::duration<double> elapsed = now - std::exchange(time, now);
    const auto moved = static_cast<double>(total - std::min(total, std::exchange(bytes, total)));
    return std::to_string(static_cast<std::uint64_t>(moved / std::max(elapsed.count(), 0.05)));
  };
}

result<std::string> measure(const cluster_context& cluster, const components& parts, const std::string& name) {
  std::string text;
  if (name == metrics::queue)
    return std::to_string(parts.queue_length.load());
  if (name == metrics::tags) {
    for (const auto& [tag, value] : cluster.settings.tags)
      text.append(text.empty() ? "" : ",").append(tag).append("=").append(value);
    return text;
  }
  if (name == metrics::ipfs) {
    WEIR_TRY(const auto identity, parts.ipfs().identity());
    for (const auto& address : identity.addresses)
      text.append(text.empty() ? "" : " ").append(address);
    return text;
  }
  WEIR_TRY(const auto usage, usage_of(parts));
  return std::to_string(name == metrics::free_space ? usage.free_bytes : usage.used_bytes);
}

informer_actor::behavior_type informer(informer_actor::pointer self, domain d, std::string name) {
  prepare(self);
  const auto parts = d.cluster->replication->parts;
  const auto read = name == metrics::bandwidth ? transfer_rate(parts->probes, self->clock())
                                               : probe{[d, parts, name] { return measure(*d.cluster, *parts, name); }};
  return {
      [name](atom::identify) { return name; },
      [d, name, read](atom::get) -> caf::result<metric> {
        const auto value = read();
        if (!value)
          return to_caf(value.error());
        return metric{name, d.cluster->self, *value, d.world.wall()};
      },
  };
}

} // namespace informing

informer_actor spawn_informer(caf::actor_system& system, domain d, std::string name) {
  if (d.detach && name != metrics::queue && name != metrics::tags) // the others may wait for a disk or a daemon
    return system.spawn<caf::detached>(informing::informer, std::move(d), std::move(name));
  return system.spawn(informing::informer, std::move(d), std::move(name));
}

} // namespace weir::cluster
