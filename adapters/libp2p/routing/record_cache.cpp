#include "adapters/libp2p/routing/record_cache.hpp"

#include <algorithm>

namespace weir::libp2p {

status record_cache::put(const bytes& key, const peer_id& sender, const bytes& value, time_point now) {
  expire(now);
  record added{std::string{as_text(key)}, sender, value, now + limits_.lifetime};
  auto replaced = records_.end();
  if (auto known = by_key_.find(added.key); known != by_key_.end()) {
    auto own = std::ranges::find_if(known->second, [&](position old) { return old->sender == sender; });
    if (own != known->second.end() || known->second.size() >= limits_.max_records_per_key)
      replaced = own != known->second.end() ? *own : known->second.front();
  }
  auto used = sender_bytes_.contains(sender) ? sender_bytes_.at(sender) : 0;
  if (replaced != records_.end() && replaced->sender == sender)
    used -= replaced->cost();
  if (used + added.cost() > limits_.max_bytes_per_sender)
    return fail(errc::overloaded, "The peer has stored too many DHT records.", sender.text());
  if (replaced != records_.end())
    erase(replaced);
  bytes_ += added.cost();
  sender_bytes_[sender] += added.cost();
  auto place = records_.insert(records_.end(), std::move(added));
  by_key_[place->key].push_back(place);
  while (bytes_ > limits_.max_bytes)
    erase(records_.begin());
  return {};
}

std::vector<bytes> record_cache::get(const bytes& key, time_point now) {
  expire(now);
  std::vector<bytes> out;
  if (auto known = by_key_.find(as_text(key)); known != by_key_.end())
    for (auto found : known->second)
      out.push_back(found->value);
  return out;
}

void record_cache::expire(time_point now) {
  while (!records_.empty() && records_.front().expires <= now)
    erase(records_.begin());
}

void record_cache::erase(position old) {
  bytes_ -= old->cost();
  sender_bytes_.at(old->sender) -= old->cost();
  if (sender_bytes_.at(old->sender) == 0)
    sender_bytes_.erase(old->sender);
  auto& siblings = by_key_.at(old->key);
  std::erase(siblings, old);
  if (siblings.empty())
    by_key_.erase(old->key);
  records_.erase(old);
}

} // namespace weir::libp2p
