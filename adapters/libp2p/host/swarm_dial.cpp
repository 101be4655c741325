// Dialing: all requests for one peer share a dial, which tries the addresses with staggered starts.
#include "adapters/libp2p/host/swarm.hpp"

namespace weir::libp2p {

namespace {

constexpr milliseconds dial_stagger{250};
constexpr std::size_t max_parallel_attempts = 4;

} // namespace

void swarm::connect(const peer_info& peer, address_scope scope, handler<void> done) {
  if (auto allowed = check_peer(peer.id); !allowed)
    return complete(std::move(done), allowed);
  if (auto known = peers_.find(peer.id); known != peers_.end()) {
    if (known->second.identified)
      return complete(std::move(done), status{});
    return known->second.waiting.push_back(std::move(done));
  }
  if (!dials_.contains(peer.id)) {
    if (dials_.size() >= options.limits.max_dials)
      return complete<void>(std::move(done), fail(errc::overloaded, "Too many peers are being dialed.", {},
                                                  std::to_string(options.limits.max_dials)));
    auto& created = dials_[peer.id] = std::make_shared<dial_state>(loop);
    created->deadline.start(options.limits.dial_timeout, [this, id = peer.id] {
      fail_dial(id, fail(errc::timeout, "Connecting to the peer timed out.", id.text()));
    });
  }
  auto dial = dials_.at(peer.id);
  dial->waiting.push_back(std::move(done));
  add_candidates(*dial, peer.addresses, scope);
  peer_info names{peer.id, {}};
  for (const auto& address : peer.addresses)
    if (needs_dns(address))
      names.add(address);
  if (!names.addresses.empty())
    resolve(dial, names, scope);
  if (!dial->stagger.active())
    dial_next(peer.id);
}

void swarm::add_candidates(dial_state& dial, const std::vector<multiaddr>& addresses, address_scope scope) {
  for (const auto& address : addresses) {
    if (!to_socket_address(address))
      continue;
    if (in_scope(address, scope))
      dial.candidates.add(address);
    else if (!dial.failure)
      dial.failure = fail(errc::forbidden,
                          scope == address_scope::public_only ? "The peer's address must be a public one."
                                                              : "The peer's address must be a private one.",
                          address.text());
  }
}

void swarm::resolve(const std::shared_ptr<dial_state>& dial, const peer_info& names, address_scope scope) {
  if (lookups_ >= options.limits.max_dials) { // a lookup can outlast its dial
    dial->failure = fail(errc::overloaded, "Too many DNS lookups are pending.");
    return;
  }
  ++lookups_;
  ++dial->resolving;
  resolvers_->submit([this, weak = std::weak_ptr{dial}, names, scope, service = options.names]() -> loop::task {
    return [this, weak, scope, id = names.id, found = resolve_addresses(service, names)] {
      --lookups_;
      auto waiting = weak.lock();
      if (!waiting)
        return;
      --waiting->resolving;
      if (found)
        add_candidates(*waiting, *found, scope);
      else
        waiting->failure = found.error();
      dial_next(id);
    };
  });
}

void swarm::dial_next(const peer_id& peer) {
  auto dial = dials_.at(peer);
  if (dial->tried < dial->candidates.addresses.size() && dial->attempts.size() < max_parallel_attempts) {
    auto attempt = add_connection(dial->candidates.addresses[dial->tried++]);
    dial->attempts.insert(attempt.get());
    dial->stagger.start(dial_stagger, [this, peer] { dial_next(peer); });
    attempt->dial(peer);
  } else if (dial->attempts.empty() && dial->resolving == 0) {
    fail_dial(peer, dial->failure.value_or(fail(errc::unreachable, "The peer has no TCP address.", peer.text())));
  }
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
