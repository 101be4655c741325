#include "adapters/ipfs/http_hosts.hpp"

#include <algorithm>

namespace weir::ipfs {

http::client& http_hosts::client_for(libp2p::address_scope scope) {
  http::client_options options;
  // A gateway holds a request for a missing block open, and other requests must not queue behind it.
  options.connections = options.connections_per_host = 1024;
  options.buffer_size = 256 << 10;
  options.public_only = [scope] { return scope == libp2p::address_scope::public_only; };
  return clients_.try_emplace(scope, loop_, std::move(options)).first->second;
}

http::call_ptr http_hosts::request(const http_endpoint& to, http::client_request what, bool is_parallel,
                                   http::call_events events) {
  static constexpr std::chrono::minutes idle_timeout{1};
  idle_timer_.stop();
  ++running_[to];
  ++total_;
  parallel_ += is_parallel ? 1 : 0;
  events.head = [this, to, next = std::move(events.head)](const http::client_head& head) {
    dead_until_.erase(to);
    next(head);
  };
  events.done = [this, to, is_parallel, next = std::move(events.done)](const status& outcome) {
    parallel_ -= is_parallel ? 1 : 0;
    if (--running_[to] == 0)
      running_.erase(to);
    if (--total_ == 0)
      idle_timer_.start(idle_timeout, [this] { clients_.clear(); });
    next(outcome);
  };
  return client_for(to.scope).stream(std::move(what), std::move(events));
}

bool http_hosts::has_room_for_parallel() const {
  constexpr std::size_t max_parallel = 128;
  return parallel_ < max_parallel;
}

bool http_hosts::has_room_for_probe(const http_endpoint& to) const {
  constexpr std::size_t crowded = 640, max_per_host_when_crowded = 4;
  const auto found = running_.find(to);
  return total_ < crowded || found == running_.end() || found->second < max_per_host_when_crowded;
}

void http_hosts::mark_dead(const http_endpoint& endpoint) {
  constexpr std::size_t max_dead = 1024;
  dead_until_[endpoint] = loop_.now() + std::chrono::minutes{10};
  if (dead_until_.size() > max_dead)
    dead_until_.erase(std::ranges::min_element(dead_until_, {}, [](const auto& entry) { return entry.second; }));
}

bool http_hosts::is_dead(const http_endpoint& endpoint) const {
  const auto found = dead_until_.find(endpoint);
  return found != dead_until_.end() && loop_.now() < found->second;
}

} // namespace weir::ipfs
