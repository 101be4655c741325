#include "adapters/libp2p/host/relay_reservations.hpp"

#include "adapters/libp2p/circuit/messages.hpp"
#include "adapters/libp2p/core/transport_address.hpp"

#include <algorithm>
#include <map>

namespace weir::libp2p {

struct relay_reservations::state : std::enable_shared_from_this<state> {
  struct reservation {
    explicit reservation(loop::uv_loop& loop) : renewal{loop} {}
    std::vector<multiaddr> circuits; ///< empty until the relay has agreed
    loop::timer renewal;
  };

  state(host& on, reservation_options chosen) : owner{on}, options{chosen}, retry{on.event_loop()} {}

  /// Brings the reservations in line with the host's reachability.
  void update() {
    is_needed = owner.own_state().reachability == reachability::unreachable;
    while (!is_needed && !held.empty())
      drop(peer_id{held.begin()->first});
    if (!is_needed || held.size() >= options.relays)
      return;
    std::erase_if(refused, [now = owner.event_loop().now()](const auto& entry) { return entry.second <= now; });
    for (const auto& peer : owner.peers())
      consider(peer);
    if (!refused.empty() && !retry.active())
      retry.start(options.retry_after, [this] { update(); });
  }

  void on_peer(peer_event event, const peer_id& peer) {
    if (event == peer_event::disconnected && held.contains(peer)) {
      drop(peer);
      update();
    } else if (const auto connected = is_needed ? owner.status_of(peer) : std::nullopt) {
      consider(*connected);
    }
  }

  void consider(const peer_status& peer) {
    const auto& id = peer.info.id;
    if (held.size() >= options.relays || held.contains(id) || refused.contains(id)
        || refused.size() >= max_remembered_refusals || !in_scope(peer.remote, options.scope)
        || std::ranges::count(peer.protocols, circuit::hop_protocol) == 0)
      return;
    held[id] = std::make_shared<reservation>(owner.event_loop());
    owner.protect(id);
    request(id);
  }

  void request(const peer_id& relay) {
    const auto on_answer = [weak = weak_from_this(), relay,
                            asked = std::weak_ptr{held.at(relay)}](const result<std::optional<bytes>>& read) {
      if (const auto self = weak.lock(); self && !asked.expired())
        self->on_answered(relay, circuit::accepted_answer(read));
    };
    owner.open_stream(relay, {circuit::hop_protocol},
                      [on_answer, timeout = options.timeout](const result<stream_ptr>& hop) {
                        if (!hop)
                          return on_answer(hop.error());
                        (*hop)->write_message(circuit::encode_hop({.action = circuit::relay_action::reserve}));
                        (*hop)->read_message(circuit::max_message_size, timeout,
                                             [on_answer, keep = *hop](const auto& read) { on_answer(read); });
                      });
  }

  void on_answered(const peer_id& relay, const result<circuit::relay_message>& answer) {
    auto circuits = answer ? circuits_of(relay, *answer) : std::vector<multiaddr>{};
    if (circuits.empty()) {
      refused[relay] = owner.event_loop().now() + options.retry_after;
      drop(relay);
      return update();
    }
    auto& granted = *held.at(relay);
    granted.circuits = std::move(circuits);
    granted.renewal.start(renewal_delay(answer->expiry), [this, relay] { request(relay); });
    announce();
  }

  /// The address that this host has dialed comes first, because it is known to work.
  std::vector<multiaddr> circuits_of(const peer_id& relay, const circuit::relay_message& answer) const {
    auto addresses = answer.relay_addresses;
    if (const auto connected = owner.status_of(relay); connected && connected->outbound)
      addresses.insert(addresses.begin(), connected->remote);
    peer_info out;
    for (const auto& address : addresses)
      if (const auto through = circuit_through(relay, address);
          through && transport_of(*through) == transport_kind::circuit && through->parts().size() > 2
          && in_scope(address, options.scope) && out.addresses.size() < max_addresses_per_relay)
        out.add(*through);
    return out.addresses;
  }

  /// The bounds also cover a relay whose clock differs from this host's.
  milliseconds renewal_delay(std::uint64_t expiry) const {
    using std::chrono::seconds;
    const auto now = std::chrono::floor<seconds>(std::chrono::system_clock::now().time_since_epoch());
    const seconds end{static_cast<seconds::rep>(std::min<std::uint64_t>(expiry, UINT32_MAX * 2ULL))};
    return std::clamp<milliseconds>((end - now) / 2, options.min_renewal, options.max_renewal);
  }

  void drop(const peer_id& relay) {
    owner.unprotect(relay);
    held.erase(relay);
    announce();
  }

  void announce() {
    std::vector<multiaddr> all;
    for (const auto& [relay, granted] : held)
      all.insert(all.end(), granted->circuits.begin(), granted->circuits.end());
    owner.set_addresses(address_source::relay, std::move(all));
  }

  void on_stop(const stream_ptr& in) {
    if (held.contains(in->peer()))
      owner.accept_circuit(in);
    else
      in->write_message(circuit::encode_stop({.code = circuit::relay_status::permission_denied}));
  }

  host& owner;
  reservation_options options;
  std::map<peer_id, std::shared_ptr<reservation>> held; ///< with those that were requested
  std::map<peer_id, milliseconds> refused;              ///< until that loop time
  loop::timer retry;
  std::size_t peer_subscription = 0, own_subscription = 0;
  bool is_needed = false;
};

result<std::unique_ptr<relay_reservations>> relay_reservations::start(host& owner, reservation_options options) {
  std::unique_ptr<relay_reservations> started{new relay_reservations{owner}};
  status outcome;
  owner.event_loop().run([&] {
    auto created = std::make_shared<state>(owner, options);
    auto* self = created.get();
    outcome = owner.add_protocol(circuit::stop_protocol, [self](const stream_ptr& in) { self->on_stop(in); });
    if (!outcome)
      return;
    self->peer_subscription =
        owner.subscribe([self](peer_event event, const peer_id& peer) { self->on_peer(event, peer); });
    self->own_subscription = owner.watch_own_state([self] {
      if (self->is_needed != (self->owner.own_state().reachability == reachability::unreachable))
        self->update();
    });
    started->state_ = std::move(created);
    self->update();
  });
  if (!outcome)
    return outcome.error();
  return started;
}

relay_reservations::~relay_reservations() {
  if (!state_)
    return;
  host_.event_loop().run([this] {
    host_.remove_protocol(circuit::stop_protocol);
    host_.unsubscribe(state_->peer_subscription);
    host_.unsubscribe(state_->own_subscription);
    while (!state_->held.empty())
      state_->drop(peer_id{state_->held.begin()->first});
    state_.reset();
  });
}

} // namespace weir::libp2p
