#include "adapters/libp2p/host/peering.hpp"

#include <algorithm>
#include <map>
#include <random>

namespace weir::libp2p {

struct peering::state : std::enable_shared_from_this<state> {
  static constexpr std::size_t failures_before_lookup = 3;

  struct entry {
    explicit entry(loop::uv_loop& loop) : retry{loop} {}
    peering_status status;
    loop::timer retry;
  };

  state(host& on, const peering_options& chosen) : owner{on}, options{chosen} {}

  void dial(const peer_id& peer) {
    auto& listed = entries.at(peer);
    listed.retry.stop();
    if (!running)
      return;
    owner.dial(listed.status.info, {.find_addresses = true}, [weak = weak_from_this(), peer](const status& outcome) {
      if (auto self = weak.lock())
        self->on_dialed(peer, outcome);
    });
    // The peer may have moved. The lookup runs beside the dial, so that it never delays the listed addresses.
    if (listed.status.failures >= failures_before_lookup && !listed.status.info.addresses.empty())
      owner.dial({peer, {}}, {.find_addresses = true}, [weak = weak_from_this(), peer](const status& outcome) {
        if (auto self = weak.lock(); self && outcome)
          self->on_dialed(peer, outcome);
      });
  }

  void on_dialed(const peer_id& peer, const status& outcome) {
    auto listed = entries.find(peer);
    if (listed == entries.end())
      return;
    auto& progress = listed->second.status;
    progress.failures = outcome ? 0 : progress.failures + 1;
    progress.last_error = outcome ? std::nullopt : std::optional{outcome.error()};
    if (!outcome)
      schedule(peer);
  }

  void schedule(const peer_id& peer) {
    auto listed = entries.find(peer);
    if (listed == entries.end() || !running)
      return;
    auto doublings = std::min<std::size_t>(listed->second.status.failures, 20);
    auto backoff = std::min(options.initial_backoff * (1L << doublings), options.max_backoff).count();
    milliseconds delay{std::uniform_int_distribution<milliseconds::rep>{backoff / 2, backoff}(random)};
    listed->second.retry.start(delay, [this, peer] { dial(peer); });
  }

  host& owner;
  peering_options options;
  std::map<peer_id, entry> entries;
  std::minstd_rand random{std::random_device{}()};
  std::size_t subscription = 0;
  bool running = true;
};

peering::peering(host& owner, const peering_options& options)
    : host_{owner}, state_{std::make_shared<state>(owner, options)} {
  state_->subscription = host_.subscribe([self = state_.get()](peer_event event, const peer_id& peer) {
    if (event == peer_event::disconnected)
      self->schedule(peer);
  });
}

peering::~peering() {
  host_.event_loop().run([this] {
    host_.unsubscribe(state_->subscription);
    for (const auto& [peer, listed] : state_->entries)
      host_.unprotect(peer);
    state_.reset();
  });
}

void peering::add(const peer_info& peer) {
  host_.event_loop().run([&] {
    auto [listed, added] = state_->entries.try_emplace(peer.id, host_.event_loop());
    if (added)
      host_.protect(peer.id);
    listed->second.status.info = peer;
    state_->dial(peer.id);
  });
}

bool peering::remove(const peer_id& peer) {
  bool removed = false;
  host_.event_loop().run([&] {
    removed = state_->entries.erase(peer) > 0;
    if (removed)
      host_.unprotect(peer);
  });
  return removed;
}

std::vector<peering_status> peering::list() {
  std::vector<peering_status> out;
  host_.event_loop().run([&] {
    for (const auto& [peer, listed] : state_->entries) {
      out.push_back(listed.status);
      out.back().connected = host_.status_of(peer).has_value();
    }
  });
  return out;
}

void peering::set_running(bool running) {
  host_.event_loop().run([&] {
    state_->running = running;
    for (const auto& [peer, listed] : state_->entries)
      state_->dial(peer);
  });
}

} // namespace weir::libp2p
