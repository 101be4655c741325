#include "adapters/libp2p/host/swarm.hpp"

#include "adapters/libp2p/transport/stream_negotiation.hpp"

#include <algorithm>

namespace weir::libp2p {

namespace {

constexpr std::size_t resolver_threads = 8;

} // namespace

swarm::swarm(host_options chosen, settings upgrade)
    : options{std::move(chosen)}, transport{std::move(upgrade)}, own{transport.self.id(), {}},
      budget_{std::make_shared<memory_budget>(options.limits.max_memory)}, resolvers_{std::in_place, loop,
                                                                                      resolver_threads} {
  serve_identify();
}

status swarm::listen() {
  for (const auto& address : options.listen) {
    WEIR_TRY(const auto bound, listen_on(address));
    own_addresses_.add_listener(bound);
  }
  return read_own_addresses();
}

void swarm::close() {
  closed_ = true;
  listeners_.clear();
  resolvers_.reset();
  handlers.clear();
  subscribers.clear();
  own_state_watchers.clear();
  interface_watcher_.reset();
  trim_timer_.reset();
  set_peer_finder({});
  while (!dials_.empty())
    fail_dial(peer_id{dials_.begin()->first}, shutdown_error());
  for (auto& [number, done] : std::exchange(peer_lists_, {}))
    complete<std::vector<peer_info>>(std::move(done), shutdown_error());
  relayed_.close();
  while (!connections_.empty())
    connections_.begin()->first->close(shutdown_error());
  quic_.close();
}

std::shared_ptr<connection> swarm::add_connection(const multiaddr& remote) {
  auto created = std::make_shared<connection>(loop, *this, transport, remote);
  connections_[created.get()] = created;
  return created;
}

bool swarm::may_accept(const multiaddr& remote) const {
  const auto subscriber = in_scope(remote, options.outside) ? subscriber_of(remote) : std::nullopt;
  std::size_t handshakes = 0, from_ip = 0, from_subscriber = 0;
  for (const auto& [link, owned] : connections_) {
    handshakes += !link->outbound() && !link->ready() ? 1 : 0;
    from_ip += !link->outbound() && link->remote_address().parts().front() == remote.parts().front() ? 1 : 0;
    from_subscriber += !link->outbound() && subscriber && subscriber->contains(link->remote_address()) ? 1 : 0;
  }
  return handshakes < options.limits.max_handshakes && from_ip < options.limits.max_connections_per_ip
         && from_subscriber < options.limits.max_connections_per_subscriber;
}

status swarm::check_peer(const peer_id& peer) const {
  if (closed_)
    return shutdown_error();
  if (peer.empty() || peer == own.id)
    return fail(errc::invalid_argument, "The peer id must be that of another host.", peer.text());
  if (options.admit && !options.admit(peer))
    return fail(errc::forbidden, "This host does not admit the peer.", peer.text());
  return {};
}

result<std::shared_ptr<memory_budget>> swarm::admit(connection& upgraded) {
  const auto& peer = upgraded.peer();
  WEIR_CHECK(check_peer(peer));
  if (auto known = peers_.find(peer);
      known != peers_.end() && known->second.connections.size() >= options.limits.max_connections_per_peer)
    known->second.connections.front()->close(fail(errc::overloaded, "A newer connection replaced this one."));
  const auto dialed = dials_.find(peer);
  const auto value = dialed == dials_.end() ? peer_value::none : dialed->second->value;
  if (ready_connections_ >= options.limits.max_connections && !make_room(value) && !protected_peers.contains(peer))
    return fail(errc::overloaded, "The host has too many connections.", {},
                std::to_string(options.limits.max_connections));
  auto& state = peers_[peer];
  if (!state.budget)
    state.budget = std::make_shared<memory_budget>(options.limits.max_peer_memory, budget_);
  state.connections.push_back(&upgraded);
  ++ready_connections_;
  start_trimming();
  mark(peer, value);
  return state.budget;
}

void swarm::mark(const peer_id& peer, peer_value value) {
  const auto known = peers_.find(peer);
  if (known == peers_.end())
    return;
  if (value == peer_value::routing)
    known->second.is_routing = true;
  else if (value == peer_value::requested)
    known->second.is_requested = true;
  else if (value == peer_value::transfer)
    known->second.last_transfer = loop.now();
}

bool swarm::is_familiar(const peer_id& peer) const {
  const auto known = peers_.find(peer);
  if (known == peers_.end())
    return false;
  const auto& state = known->second;
  return state.is_requested || state.last_transfer || protected_peers.contains(peer)
         || !in_scope(state.connections.back()->remote_address(), options.outside);
}

peer_value swarm::value_of(const connection& link) const {
  const auto& state = peers_.at(link.peer());
  const auto idle_since = loop.now() - options.limits.idle_after;
  if (state.last_transfer && *state.last_transfer > idle_since)
    return peer_value::transfer;
  if (state.is_requested && link.last_used() > idle_since)
    return peer_value::requested;
  return state.is_routing ? peer_value::routing : peer_value::none;
}

bool swarm::make_room(peer_value newcomer) {
  connection* victim = nullptr;
  std::pair<peer_value, milliseconds> lowest;
  for (const auto& [link, owned] : connections_) {
    if (!link->ready() || protected_peers.contains(link->peer()))
      continue;
    if (const std::pair rank{value_of(*link), link->last_used()}; !victim || rank < lowest) {
      victim = link;
      lowest = rank;
    }
  }
  if (!victim || (lowest.first > peer_value::routing && lowest.first >= newcomer))
    return false;
  victim->close(fail(errc::overloaded, "The connection was closed to make room for another."));
  return true;
}

void swarm::on_ready(connection& ready) {
  if (auto dial = dials_.find(ready.peer()); dial != dials_.end()) {
    dial->second->attempts.erase(&ready);
    // When two hosts dial each other at once, neither may give up its own attempt for the other's.
    for (auto& done : end_dial(ready.peer(), ready.outbound()))
      peers_.at(ready.peer()).waiting.push_back(std::move(done));
  }
  relayed_.on_direct(ready.peer());
  request_identify(ready);
}

void swarm::on_closed(connection& closed, const error& reason) {
  connections_.erase(&closed);
  const auto& peer = closed.peer();
  on_attempt_closed(closed, reason);
  auto known = peers_.find(peer);
  if (known == peers_.end() || std::erase(known->second.connections, &closed) == 0)
    return;
  --ready_connections_;
  if (!known->second.connections.empty())
    return;
  emit(peer_event::disconnected, peer);
  for (auto& done : known->second.waiting)
    complete<void>(std::move(done), reason);
  on_peer_gone(peer);
  peers_.erase(known);
}

void swarm::disconnect(const peer_id& peer) {
  auto reason = fail(errc::cancelled, "The peer was disconnected on request.", peer.text());
  fail_dial(peer, reason);
  relayed_.disconnect(peer, reason);
  while (peers_.contains(peer))
    peers_.at(peer).connections.back()->close(reason);
}

void swarm::emit(peer_event event, const peer_id& peer) {
  loop.wake([this, event, peer] {
    for (const auto& [number, listener] : std::map{subscribers})
      if (subscribers.contains(number))
        listener(event, peer);
  });
}

void swarm::on_peer_stream(connection&, const std::shared_ptr<transport_stream>& opened) {
  auto side = negotiation::listener([this](const std::string& protocol) { return handlers.contains(protocol); });
  negotiate_stream(opened, std::move(side), options.limits.negotiation_timeout, [this](result<stream_ptr> selected) {
    if (!selected)
      return;
    auto serve = handlers.at((*selected)->protocol()); // it may remove itself
    serve(*std::move(selected));
  });
}

void swarm::open_stream(const peer_id& peer, std::vector<std::string> protocols, handler<stream_ptr> done) {
  if (protocols.empty())
    return complete<stream_ptr>(std::move(done), fail(errc::invalid_argument, "A stream needs a protocol."));
  auto known = peers_.find(peer);
  if (known == peers_.end())
    return complete<stream_ptr>(std::move(done), fail(errc::unreachable, "The peer is not connected.", peer.text()));
  open_on(*known->second.connections.back(), std::move(protocols), std::move(done));
}

void swarm::open_on(connection& link, std::vector<std::string> protocols, handler<stream_ptr> done) {
  auto opened = link.open_stream();
  if (!opened)
    return complete<stream_ptr>(std::move(done), opened.error());
  negotiate_stream(*opened, negotiation::dialer(std::move(protocols)), options.limits.negotiation_timeout,
                   std::move(done));
}

std::optional<peer_status> swarm::status_of(const peer_id& peer) const {
  auto known = peers_.find(peer);
  if (known == peers_.end())
    return std::nullopt;
  const auto& state = known->second;
  const auto& newest = *state.connections.back();
  peer_status out{{peer, state.identified_as.addresses, state.identified_as.opaque_addresses},
                  newest.remote_address(),
                  newest.outbound(),
                  newest.security(),
                  state.identified_as.agent,
                  state.identified_as.protocols,
                  state.connections.size()};
  out.buffered_bytes = state.budget->used();
  for (const auto* link : state.connections) {
    out.streams += link->stream_count();
    out.bytes_received += link->bytes_received();
    out.bytes_sent += link->bytes_sent();
  }
  return out;
}

std::vector<peer_status> swarm::statuses() const {
  std::vector<peer_status> out;
  for (const auto& [peer, state] : peers_)
    if (auto found = status_of(peer))
      out.push_back(*std::move(found));
  return out;
}

} // namespace weir::libp2p
