#include "adapters/libp2p/host/peer_store.hpp"

#include <algorithm>

namespace weir::libp2p {

namespace {

template <class Entry>
Entry& updated_store_entry(std::map<peer_id, Entry>& entries, const peer_id& peer, milliseconds now) {
  if (entries.size() >= peer_store::max_peers && !entries.contains(peer))
    entries.erase(std::ranges::min_element(entries, {}, [](const auto& entry) { return entry.second.updated; }));
  auto& entry = entries[peer];
  entry.updated = now;
  return entry;
}

} // namespace

void peer_store::on_connected(const peer_info& peer, milliseconds now) {
  failed_.erase(peer.id);
  peer_info dialable{peer.id, {}};
  for (const auto& address : peer.addresses)
    if (is_dialable(address))
      dialable.add(address);
  if (!dialable.addresses.empty())
    updated_store_entry(known_, peer.id, now).info = std::move(dialable);
}

peer_info peer_store::addresses_of(const peer_id& peer) const {
  const auto found = known_.find(peer);
  return found == known_.end() ? peer_info{peer, {}} : found->second.info;
}

void peer_store::on_disconnected(const peer_info& reported, milliseconds now) {
  if (!reported.addresses.empty() || !reported.opaque_addresses.empty())
    updated_store_entry(reported_, reported.id, now).info = reported;
}

peer_info peer_store::recently_reported(const peer_id& peer, milliseconds now) const {
  const auto found = reported_.find(peer);
  if (found == reported_.end() || now - found->second.updated >= report_lifetime)
    return {peer, {}};
  return found->second.info;
}

void peer_store::on_failed(const peer_info& peer, milliseconds now) {
  auto& failed = updated_store_entry(failed_, peer.id, now).addresses;
  for (const auto& address : peer.addresses) {
    const auto known = std::ranges::find(failed, address, &failed_address::address);
    if (known == failed.end()) {
      if (failed.size() >= max_candidate_addresses)
        failed.erase(failed.begin());
      failed.push_back({address, min_backoff_, now + min_backoff_});
    } else if (known->until <= now) { // Callers that shared one dial count once.
      known->backoff = std::min(2 * known->backoff, max_backoff_);
      known->until = now + known->backoff;
    }
  }
}

peer_info peer_store::without_failed(const peer_info& peer, milliseconds now) const {
  auto left = peer;
  if (const auto found = failed_.find(peer.id); found != failed_.end())
    for (const auto& failed : found->second.addresses)
      if (failed.until > now)
        std::erase(left.addresses, failed.address);
  return left;
}

bool peer_store::begin_lookup(const peer_id& peer, milliseconds now) {
  auto& failed = updated_store_entry(failed_, peer, now);
  if (now < failed.next_lookup)
    return false;
  failed.lookup_backoff = std::min(2 * std::max(failed.lookup_backoff, min_backoff_), max_backoff_);
  failed.next_lookup = now + failed.lookup_backoff;
  return true;
}

} // namespace weir::libp2p
