// Which idle connections a swarm closes.
#include "adapters/libp2p/host/swarm.hpp"

#include <algorithm>

namespace weir::libp2p {

std::size_t swarm::water_mark(std::size_t configured, std::size_t max) const {
  auto count = std::max(configured, configured * options.limits.max_connections / host_limits{}.max_connections);
  for (auto peer = protected_peers.begin(); peer != protected_peers.end(); peer = protected_peers.upper_bound(*peer))
    if (const auto known = peers_.find(*peer); known != peers_.end())
      count += known->second.connections.size();
  return std::min(count, max);
}

void swarm::start_trimming() {
  if ((trim_timer_ && trim_timer_->active())
      || ready_connections_ < water_mark(options.limits.high_water, options.limits.max_connections))
    return;
  if (!trim_timer_)
    trim_timer_.emplace(loop);
  trim_timer_->start(
      milliseconds{0}, [this] { trim(); }, std::max(options.limits.idle_after, milliseconds{10}));
}

void swarm::trim() {
  const auto low_water =
      water_mark(options.limits.low_water, options.limits.max_connections - options.limits.max_connections / 4);
  const auto idle_since = loop.now() - options.limits.idle_after;
  struct idle_connection {
    std::tuple<bool, peer_value, milliseconds> rank;
    std::shared_ptr<connection> link;
  };
  std::vector<idle_connection> idle;
  for (const auto& [link, owned] : connections_) {
    if (!link->ready() || protected_peers.contains(link->peer()) || link->last_used() > idle_since
        || value_of(*link) > peer_value::routing)
      continue;
    // The caller that named the peer may be waiting for a slow answer, such as that to a deal proposal.
    if (!peers_.at(link->peer()).is_requested || link->stream_count() == 0)
      idle.push_back({{is_familiar(link->peer()), value_of(*link), link->last_used()}, owned});
  }
  std::ranges::sort(idle, {}, &idle_connection::rank);
  for (const auto& next : idle)
    if (ready_connections_ > low_water)
      next.link->close(fail(errc::overloaded, "The idle connection was closed because the host has too many."));
  if (ready_connections_ <= low_water)
    trim_timer_->stop();
}

} // namespace weir::libp2p
