// Which connections a full swarm closes.
#include "adapters/libp2p/host/swarm.hpp"

#include <algorithm>

namespace weir::libp2p {

void swarm::start_trimming() {
  if (trim_timer_ && trim_timer_->active())
    return;
  if (!trim_timer_)
    trim_timer_.emplace(loop);
  trim_timer_->start(
      milliseconds{0}, [this] { trim(); }, std::max(options.limits.idle_after, milliseconds{10}));
}

void swarm::trim() {
  const auto low_water = options.limits.max_connections - options.limits.max_connections / 4;
  const auto idle_since = loop.now() - options.limits.idle_after;
  struct idle_connection {
    std::pair<peer_value, milliseconds> rank;
    std::shared_ptr<connection> link;
  };
  std::vector<idle_connection> idle;
  for (const auto& [link, owned] : connections_)
    if (link->ready() && !protected_peers.contains(link->peer()) && link->last_used() <= idle_since
        && value_of(*link) <= peer_value::routing)
      idle.push_back({{value_of(*link), link->last_used()}, owned});
  std::ranges::sort(idle, {}, &idle_connection::rank);
  for (const auto& next : idle)
    if (ready_connections_ > low_water)
      next.link->close(fail(errc::overloaded, "The idle connection was closed because the host has too many."));
  if (ready_connections_ <= low_water)
    trim_timer_->stop();
}

} // namespace weir::libp2p
