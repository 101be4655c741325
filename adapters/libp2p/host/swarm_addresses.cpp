// The swarm's own addresses, and what it remembers of the addresses of its peers.
#include "adapters/libp2p/host/swarm.hpp"

namespace weir::libp2p {

status swarm::read_own_addresses() {
  if (own_addresses_.has_wildcard()) {
    interface_watcher_.emplace(loop, [this] {
      if (auto changed = interface_addresses())
        change_own_addresses([&](own_addresses& book) { book.set_interfaces(*std::move(changed)); });
    });
    WEIR_TRY(auto found, interface_addresses());
    own_addresses_.set_interfaces(std::move(found));
  }
  own_state_ = own_addresses_.current();
  own.addresses = own_state_.announced;
  return {};
}

void swarm::change_own_addresses(const std::function<void(own_addresses&)>& change) {
  change(own_addresses_);
  const auto before = std::exchange(own_state_, own_addresses_.current());
  if (closed_ || before == own_state_)
    return;
  if (before.announced != own_state_.announced)
    push_identify();
  loop.wake([this] {
    for (const auto& [number, listener] : std::map{own_state_watchers})
      if (own_state_watchers.contains(number))
        listener();
  });
}

void swarm::on_peer_gone(const peer_id& peer) {
  const auto& reported = peers_.at(peer).identified_as;
  store_.on_disconnected({peer, reported.addresses, reported.opaque_addresses}, loop.now());
  change_own_addresses([&](own_addresses& book) { book.on_disconnected(peer); });
}

peer_info swarm::reported_addresses(const peer_id& peer) const {
  const auto known = peers_.find(peer);
  if (known == peers_.end() || !known->second.identified)
    return store_.recently_reported(peer, loop.now());
  return {peer, known->second.identified_as.addresses, known->second.identified_as.opaque_addresses};
}

} // namespace weir::libp2p
