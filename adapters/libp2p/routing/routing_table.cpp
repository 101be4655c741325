#include "adapters/libp2p/routing/routing_table.hpp"

#include <algorithm>
#include <bit>

namespace weir::libp2p {

sha256_digest xor_distance(const sha256_digest& a, const sha256_digest& b) {
  sha256_digest out{};
  std::ranges::transform(a, b, out.begin(), [](auto x, auto y) { return static_cast<std::uint8_t>(x ^ y); });
  return out;
}

std::size_t shared_bits(const sha256_digest& a, const sha256_digest& b) {
  std::size_t shared = 0;
  for (auto byte : xor_distance(a, b)) {
    shared += static_cast<std::size_t>(std::countl_zero(byte));
    if (byte != 0)
      break;
  }
  return shared;
}

std::size_t routing_table::bucket_of(bytes_view key) const {
  return shared_bits(self_, sha2_256(key));
}

void routing_table::update(const peer_info& peer) {
  on_heard(peer, std::nullopt, {});
}

void routing_table::on_heard(const peer_info& peer, const std::optional<ip_range>& network, milliseconds now) {
  if (!has_room_for(peer.id, network))
    return;
  const auto index = bucket_of(peer.id.data());
  buckets_.resize(std::max(buckets_.size(), index + 1));
  auto& bucket = buckets_[index];
  auto known = std::ranges::find_if(bucket, [&](const entry& e) { return e.peer.id == peer.id; });
  if (known == bucket.end())
    known = bucket.insert(bucket.end(), entry{sha2_256(peer.id.data()), {}, network});
  known->peer = peer;
  known->last_heard = now;
}

bool routing_table::has_room_for(const peer_id& peer, const std::optional<ip_range>& network) const {
  if (contains(peer))
    return true;
  const auto index = bucket_of(peer.data());
  if (index == 8 * self_.size() || (index < buckets_.size() && buckets_[index].size() >= bucket_size_))
    return false;
  std::size_t total = 0;
  for (std::size_t i = 0; network && i < buckets_.size(); ++i) {
    const auto count = static_cast<std::size_t>(std::ranges::count(buckets_[i], network, &entry::network));
    if (i == index && count >= max_per_network_and_bucket)
      return false;
    total += count;
  }
  return total < max_per_network;
}

std::vector<peer_info> routing_table::silent_since(milliseconds time) const {
  std::vector<peer_info> out;
  for (const auto& bucket : buckets_)
    for (const auto& known : bucket)
      if (known.last_heard <= time)
        out.push_back(known.peer);
  return out;
}

void routing_table::remove(const peer_id& peer) {
  if (auto index = bucket_of(peer.data()); index < buckets_.size())
    std::erase_if(buckets_[index], [&](const entry& e) { return e.peer.id == peer; });
}

bool routing_table::contains(const peer_id& peer) const {
  const auto index = bucket_of(peer.data());
  return index < buckets_.size()
         && std::ranges::any_of(buckets_[index], [&](const entry& e) { return e.peer.id == peer; });
}

std::vector<peer_info> routing_table::closest(bytes_view key, std::size_t count) const {
  auto target = sha2_256(key);
  std::vector<std::pair<sha256_digest, const peer_info*>> all;
  for (const auto& bucket : buckets_)
    for (const auto& known : bucket)
      all.emplace_back(xor_distance(known.position, target), &known.peer);
  std::sort(all.begin(), all.end());
  std::vector<peer_info> out(std::min(count, all.size()));
  for (std::size_t i = 0; i < out.size(); ++i)
    out[i] = *all[i].second;
  return out;
}

std::size_t routing_table::size() const {
  std::size_t total = 0;
  for (const auto& bucket : buckets_)
    total += bucket.size();
  return total;
}

} // namespace weir::libp2p
