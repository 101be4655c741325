// Dialing: all requests for one peer share a dial, which tries the addresses with staggered starts.
#include "adapters/libp2p/host/swarm.hpp"

#include <algorithm>

namespace weir::libp2p {

namespace {

constexpr milliseconds dial_stagger{250};
constexpr std::size_t max_parallel_attempts = 8;
/// Half of it is room for what a lookup adds to a running dial.
constexpr std::size_t max_addresses_per_dial = 2 * max_candidate_addresses;
constexpr std::size_t max_relays_per_dial = 4;

/// A circuit and a hole punch cost too much for a peer that is only asked a question.
bool may_use_relays(const dial_options& how) {
  return how.value >= peer_value::requested;
}

/// Moves the first address of a transport that is not being tried to the front. A firewall often drops all UDP.
void prefer_another_transport(std::span<multiaddr> untried, const std::set<connection*>& attempts) {
  const auto other = std::ranges::find_if(untried, [&](const multiaddr& address) {
    return std::ranges::none_of(attempts, [kind = transport_of(address)](const connection* running) {
      return transport_of(running->remote_address()) == kind;
    });
  });
  if (other != untried.end())
    std::rotate(untried.begin(), other, other + 1);
}

void add_to_dial(std::vector<multiaddr>& candidates, const multiaddr& address) {
  if (candidates.size() < max_addresses_per_dial && std::ranges::count(candidates, address) == 0)
    candidates.push_back(address);
}

} // namespace

void swarm::connect(const peer_info& peer, address_scope scope, handler<void> done) {
  dial_addresses(peer, {.scope = scope}, std::move(done));
}

void swarm::dial_with(const peer_info& peer, const dial_options& how, handler<void> done) {
  if (peers_.contains(peer.id) || !check_peer(peer.id))
    return dial_addresses(peer, how, std::move(done));
  auto direct = how;
  direct.find_addresses = false;
  direct.background = how.background && !protected_peers.contains(peer.id);
  if (how.find_addresses && (peer.addresses.empty() || how.value == peer_value::transfer))
    dial_or_find(peer, direct, std::move(done));
  else if (direct.background)
    dial_in_background(peer, direct, std::move(done));
  else
    dial_addresses(peer, direct, std::move(done));
}

void swarm::dial_in_background(const peer_info& peer, const dial_options& how, handler<void> done) {
  auto left = store_.without_failed(peer, loop.now());
  if (left.addresses.size() < peer.addresses.size() && std::ranges::none_of(left.addresses, is_dialable))
    return complete<void>(std::move(done),
                          fail(errc::overloaded, "The peer was unreachable a moment ago.", peer.id.text()));
  std::erase_if(left.addresses, [&](const multiaddr& address) {
    return !is_dialable(address) || !in_scope(address, how.scope) || (has_relay_part(address) && !may_use_relays(how));
  });
  if (left.addresses.empty()) // The dial names the reason.
    return dial_addresses(peer, how, std::move(done));
  dial_addresses(left, how, [this, left, done = std::move(done)](const status& connected) {
    if (is_address_failure(connected))
      store_.on_failed(left, loop.now());
    done(connected);
  });
}

bool swarm::is_address_failure(const status& outcome) {
  const auto code = outcome ? errc::none : outcome.error().code;
  return code == errc::unreachable || code == errc::timeout || code == errc::unauthenticated || code == errc::protocol;
}

void swarm::dial_addresses(const peer_info& peer, const dial_options& how, handler<void> done) {
  if (auto allowed = check_peer(peer.id); !allowed)
    return complete(std::move(done), allowed);
  if (auto known = peers_.find(peer.id); known != peers_.end()) {
    mark(peer.id, how.value);
    if (known->second.identified)
      return complete(std::move(done), status{});
    return known->second.waiting.push_back(std::move(done));
  }
  if (!dials_.contains(peer.id)) {
    const auto max_dials = options.limits.max_dials - (how.background ? options.limits.max_dials / 4 : 0);
    if (dials_.size() >= max_dials && !protected_peers.contains(peer.id))
      return complete<void>(std::move(done),
                            fail(errc::overloaded, "Too many peers are being dialed.", {}, std::to_string(max_dials)));
    auto& created = dials_[peer.id] = std::make_shared<dial_state>(loop);
    created->candidates.id = peer.id;
    created->deadline.start(options.limits.dial_timeout, [this, id = peer.id] {
      fail_dial(id, fail(errc::timeout, "Connecting to the peer timed out.", id.text()));
    });
  }
  auto dial = dials_.at(peer.id);
  dial->waiting.push_back(std::move(done));
  dial->value = std::max(dial->value, how.value);
  dial->background = dial->background && how.background;
  add_candidates(*dial, peer.addresses, how);
  peer_info names{peer.id, {}};
  for (const auto& address : peer.addresses)
    if (needs_dns(address) && is_dialable(address) && !has_relay_part(address)) // A relay's dial resolves its name.
      names.add(address);
  if (!names.addresses.empty())
    resolve(dial, names, how);
  if (!dial->stagger.active())
    dial_next(peer.id);
}

void swarm::add_candidates(dial_state& dial, const std::vector<multiaddr>& addresses, const dial_options& how) {
  const auto scope = how.scope;
  for (const auto& address : addresses) {
    const bool is_circuit = transport_of(address) == transport_kind::circuit;
    if (is_circuit ? !may_use_relays(how) : !endpoint_of(address))
      continue;
    if (in_scope(address, scope))
      is_circuit ? add_relay(dial, address, how) : add_to_dial(dial.candidates.addresses, address);
    else if (!dial.failure)
      dial.failure = fail(errc::forbidden,
                          scope == address_scope::public_only ? "The peer's address must be a public one."
                                                              : "The peer's address must be a private one.",
                          address.text());
  }
}

void swarm::add_relay(dial_state& dial, const multiaddr& address, const dial_options& how) {
  const auto relay = relay_of(address);
  if (!relay || relay->id == dial.candidates.id)
    return;
  if (options.listen.empty()) {
    dial.failure = fail(errc::unreachable, "The peer is behind a NAT, and this host has no listener for it to dial.",
                        dial.candidates.id.text());
    return;
  }
  const auto known = std::ranges::find(dial.relays, relay->id, [](const auto& entry) { return entry.first.id; });
  if (known == dial.relays.end() && dial.relays.size() < max_relays_per_dial)
    dial.relays.emplace_back(*relay, how.scope);
  else if (known != dial.relays.end() && !relay->addresses.empty())
    known->first.add(relay->addresses.front());
}

void swarm::resolve_peers(const multiaddr& dnsaddr, handler<std::vector<peer_info>> done) {
  if (closed_ || lookups_ >= options.limits.max_dials)
    return complete<std::vector<peer_info>>(
        std::move(done), closed_ ? shutdown_error() : fail(errc::overloaded, "Too many DNS lookups are pending."));
  ++lookups_;
  peer_lists_[++next_peer_list_] = std::move(done);
  resolvers_->submit([this, number = next_peer_list_, dnsaddr, service = options.names]() -> loop::task {
    return [this, number, found = list_peers(service, dnsaddr)] {
      --lookups_;
      if (const auto waiting = peer_lists_.extract(number))
        waiting.mapped()(found);
    };
  });
}

void swarm::resolve(const std::shared_ptr<dial_state>& dial, const peer_info& names, const dial_options& how) {
  if (lookups_ >= options.limits.max_dials) { // a lookup can outlast its dial
    dial->failure = fail(errc::overloaded, "Too many DNS lookups are pending.");
    return;
  }
  ++lookups_;
  ++dial->resolving;
  resolvers_->submit([this, weak = std::weak_ptr{dial}, names, how, service = options.names]() -> loop::task {
    return [this, weak, how, id = names.id, found = resolve_addresses(service, names)] {
      --lookups_;
      auto waiting = weak.lock();
      if (!waiting)
        return;
      --waiting->resolving;
      if (found)
        add_candidates(*waiting, *found, how);
      else
        waiting->failure = found.error();
      dial_next(id);
    };
  });
}

void swarm::dial_next(const peer_id& peer) {
  auto dial = dials_.at(peer);
  const auto direct_attempts = dial->attempts.size() - (dial->relayed ? 1 : 0);
  const auto untried = std::span{dial->candidates.addresses}.subspan(dial->tried);
  if (!untried.empty() && direct_attempts < max_parallel_attempts) {
    const auto count = dial->candidates.addresses.size();
    // A long list has mostly outdated addresses, and the newest may be at either end.
    if (count > 2 * max_parallel_attempts && dial->tried % 2 == 1)
      std::rotate(untried.begin(), untried.end() - 1, untried.end());
    // Every address gets its turn before the dial times out.
    const auto turn = options.limits.dial_timeout / static_cast<int>(count + max_parallel_attempts);
    prefer_another_transport(untried, dial->attempts);
    auto attempt = add_connection(dial->candidates.addresses[dial->tried++]);
    dial->attempts.insert(attempt.get());
    dial->stagger.start(std::min(dial_stagger, turn), [this, peer] { dial_next(peer); });
    if (dial->background || untried.size() > max_parallel_attempts) // A later address will need its place.
      attempt->set_connect_timeout(std::min(options.limits.connect_timeout, turn * int{max_parallel_attempts}));
    start_attempt(*attempt, peer, circuit::direct_dial::ordinary);
  } else if (dial->relays_tried < dial->relays.size() && !dial->relayed) {
    dial_next_relay(peer, *dial);
  } else if (dial->attempts.empty() && dial->resolving == 0) {
    fail_dial(peer, dial->failure.value_or(fail(errc::unreachable,
                                                "The peer has no address for TCP, QUIC v1 or WebSocket without TLS.",
                                                peer.text())));
  }
}

/// The relayed connection remains an attempt until a direct connection ends the dial.
void swarm::dial_next_relay(const peer_id& peer, dial_state& dial) {
  const auto [relay, scope] = dial.relays[dial.relays_tried++];
  const auto attempt = relayed_.prepare_dial(relay);
  if (!attempt) {
    dial.failure = attempt.error();
    return dial_next(peer);
  }
  dial.relayed = attempt->get();
  dial.attempts.insert(dial.relayed);
  relayed_.dial(**attempt, peer, relay,
                {.scope = scope, .value = peer_value::none, .background = dial.background, .find_addresses = true});
}

void swarm::on_attempt_closed(connection& closed, const error& reason) {
  const auto found = dials_.find(closed.peer());
  if (found == dials_.end() || found->second->attempts.erase(&closed) == 0)
    return;
  auto& dial = *found->second;
  dial.failure = reason;
  if (dial.relayed == &closed) {
    dial.relayed = nullptr;
    if (closed.ready()) // Hole punching has failed, and another relay would not change that.
      dial.relays_tried = dial.relays.size();
  }
  dial_next(closed.peer());
}

std::vector<handler<void>> swarm::end_dial(const peer_id& peer, bool close_attempts) {
  auto ended = dials_.extract(peer);
  if (ended.empty())
    return {};
  if (close_attempts)
    for (auto* attempt : ended.mapped()->attempts)
      attempt->close(fail(errc::cancelled, "The connection attempt is no longer needed."));
  return std::move(ended.mapped()->waiting);
}

void swarm::fail_dial(const peer_id& peer, const error& reason) {
  for (auto& done : end_dial(peer, true))
    complete<void>(std::move(done), reason);
}

} // namespace weir::libp2p
