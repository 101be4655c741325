#include "adapters/libp2p/host/bootstrapper.hpp"

#include "adapters/libp2p/core/worker_pool.hpp"

#include <algorithm>

namespace weir::libp2p {

struct bootstrapper::state : std::enable_shared_from_this<state> {
  state(host& on, bootstrap_options chosen)
      : owner{on}, options{std::move(chosen)},
        retry_delay{options.first_retry}, timer{on.event_loop()}, writer{on.event_loop(), 1} {}

  void check_after(milliseconds delay) {
    timer.start(delay, [this] { check(); });
  }

  void check() {
    if (update_saved_peers() && options.save)
      writer.submit([save = options.save, peers = options.saved_peers]() -> loop::task {
        save(peers);
        return [] {};
      });
    const auto is_ordinary = [this](const peer_status& peer) { return !owner.is_protected(peer.info.id); };
    if (static_cast<std::size_t>(std::ranges::count_if(owner.peers(), is_ordinary)) < options.min_peers)
      start_round();
  }

  void start_round() {
    if (pending > 0)
      return;
    has_connected = has_dialed_saved = false;
    for (const auto& peer : options.peers)
      dial(peer, is_first_round);
    for (const auto& list : options.peer_lists)
      dial_listed(list, is_first_round);
    is_first_round = false;
  }

  void dial_listed(const multiaddr& list, bool report_failure) {
    ++pending;
    owner.resolve_peers(list, [weak = weak_from_this(), report_failure](const result<std::vector<peer_info>>& listed) {
      const auto self = weak.lock();
      if (!self)
        return;
      if (!listed && report_failure && self->options.on_failure)
        self->options.on_failure({}, listed.error());
      for (const auto& peer : listed.value_or({}))
        if (peer.id != self->owner.info().id)
          self->dial(peer, report_failure);
      self->on_dialed(false);
    });
  }

  void dial(const peer_info& peer, bool report_failure) {
    ++pending;
    const dial_options how{.value = peer_value::routing};
    owner.dial(peer, how, [weak = weak_from_this(), id = peer.id, report_failure](const status& connected) {
      const auto self = weak.lock();
      if (self && !connected && report_failure && self->options.on_failure)
        self->options.on_failure(id, connected.error());
      if (self)
        self->on_dialed(connected.ok());
    });
  }

  void on_dialed(bool connected) {
    has_connected = has_connected || connected;
    if (--pending == 0 && !has_connected && !std::exchange(has_dialed_saved, true))
      for (const auto& peer : options.saved_peers)
        dial(peer, false);
    if (pending > 0)
      return;
    check_after(has_connected ? options.interval : retry_delay);
    retry_delay = has_connected ? options.first_retry : std::min(2 * retry_delay, options.interval);
  }

  /// Adds the DHT servers that this host has dialed, in place of saved peers that are not connected.
  /// Returns whether the list has changed.
  bool update_saved_peers() {
    const auto is_dht = [](const std::string& protocol) { return protocol.ends_with("/kad/1.0.0"); };
    auto& saved = options.saved_peers;
    bool changed = false;
    for (const auto& peer : owner.peers()) {
      if (!peer.outbound || std::ranges::none_of(peer.protocols, is_dht)
          || std::ranges::count(options.peers, peer.info.id, &peer_info::id) > 0)
        continue;
      const peer_info current{peer.info.id, {peer.remote}};
      auto place = std::ranges::find(saved, current.id, &peer_info::id);
      if (place == saved.end() && saved.size() < bootstrap_options::max_saved_peers)
        place = saved.emplace(saved.end());
      else if (place == saved.end())
        place = std::ranges::find_if(saved, [this](const peer_info& old) { return !owner.status_of(old.id); });
      if (place != saved.end() && (place->id != current.id || place->addresses != current.addresses)) {
        *place = current;
        changed = true;
      }
    }
    has_changed = has_changed || changed;
    return changed;
  }

  host& owner;
  bootstrap_options options;
  milliseconds retry_delay;
  loop::timer timer;
  worker_pool writer;
  std::size_t subscription = 0, pending = 0;
  bool is_first_round = true, has_changed = false;
  bool has_connected = false, has_dialed_saved = false; ///< in the current round
};

bootstrapper::bootstrapper(host& owner, bootstrap_options options) : host_{owner} {
  host_.event_loop().run([&] {
    state_ = std::make_shared<state>(owner, std::move(options));
    state_->subscription = host_.subscribe([self = state_.get()](peer_event, const peer_id&) {
      if (!self->timer.active())
        self->check_after(self->options.interval);
    });
    state_->start_round();
  });
}

bootstrapper::~bootstrapper() {
  state_->writer.join();
  bootstrap_options last;
  host_.event_loop().run([&] {
    host_.unsubscribe(state_->subscription);
    state_->update_saved_peers();
    if (state_->has_changed)
      last = std::move(state_->options);
    state_.reset();
  });
  if (last.save)
    last.save(last.saved_peers);
}

} // namespace weir::libp2p
