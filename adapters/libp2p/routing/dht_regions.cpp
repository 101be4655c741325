// Sharing lookups between provider records.
//
// If the farthest of a lookup's closest peers shares n bits with the target, the lookup has found every peer that
// shares more. Those are also the closest peers of any other key that shares more than n bits, so such a key needs no
// lookup.
#include "adapters/libp2p/routing/dht_node.hpp"

#include <algorithm>

namespace weir::libp2p {

namespace {

constexpr std::size_t max_dht_regions = 64; ///< that have finished
constexpr milliseconds dht_region_lifetime{60'000};

} // namespace

void dht_node::store_in_region(const dht_message& message, handler<std::size_t> done) {
  const auto position = sha2_256(message.key);
  const auto now = owner.event_loop().now();
  std::erase_if(regions_, [now](const auto& known) { return !known->peers.empty() && known->expires <= now; });
  const auto contains_key = [&](const auto& known) { return shared_bits(known->target, position) >= known->bits; };
  for (const auto& known : regions_)
    if (!known->peers.empty() && contains_key(known))
      return store_at(known->peers, message, std::move(done));
  if (const auto running = std::ranges::find_if(regions_, contains_key); running != regions_.end()) {
    (*running)->waiting.emplace_back(message, std::move(done));
    return;
  }
  if (regions_.size() >= max_dht_regions)
    if (const auto oldest = std::ranges::find_if(regions_, [](const auto& known) { return !known->peers.empty(); });
        oldest != regions_.end())
      regions_.erase(oldest);
  const auto added = regions_.emplace_back(std::make_shared<region>(region{position, region_bits_}));
  added->waiting.emplace_back(message, std::move(done));
  lookup({dht_message::kind::find_node, message.key}, {},
         [weak = weak_from_this(), added](const result<std::vector<peer_info>>& closest) {
           if (const auto self = weak.lock())
             self->on_region_found(added, closest);
           if (!closest)
             for (const auto& [unsent, waiting] : std::exchange(added->waiting, {}))
               waiting(closest.error());
         });
}

void dht_node::on_region_found(const std::shared_ptr<region>& found, const result<std::vector<peer_info>>& closest) {
  if (!closest) {
    std::erase(regions_, found);
    return;
  }
  const auto bits_of = [&](const peer_info& peer) { return shared_bits(found->target, sha2_256(peer.id.data())); };
  // A lookup that found too few peers has seen the whole network, unless the routing table knows better.
  const bool is_whole_network = closest->size() < options.bucket_size && table.size() < 2 * options.bucket_size;
  region_bits_ = found->bits = is_whole_network ? 0 : bits_of(closest->back()) + 1;
  found->peers = *closest;
  found->expires = owner.event_loop().now() + dht_region_lifetime;
  for (auto& [message, done] : std::exchange(found->waiting, {}))
    store_in_region(message, std::move(done));
}

void dht_node::forget_regions_near(const peer_id& peer) {
  const auto position = sha2_256(peer.data());
  std::erase_if(regions_, [&](const auto& known) {
    return !known->peers.empty() && shared_bits(known->target, position) >= known->bits
           && std::ranges::count(known->peers, peer, &peer_info::id) == 0;
  });
}

void dht_node::remove_from_regions(const peer_id& peer) {
  const auto is_failed = [&](const peer_info& listed) { return listed.id == peer; };
  for (const auto& known : std::vector<std::shared_ptr<region>>{regions_})
    if (std::erase_if(known->peers, is_failed) > 0 && known->peers.size() <= options.bucket_size / 2)
      std::erase(regions_, known);
}

} // namespace weir::libp2p
