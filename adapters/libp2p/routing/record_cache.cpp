#include "adapters/libp2p/routing/record_cache.hpp"

#include <algorithm>
#include <utility>

namespace weir::libp2p {

status record_cache::put(const bytes& key, const peer_id& sender, const bytes& value, time_point now) {
  expire(now);
  record added{std::string{as_text(key)}, sender, value, now + limits_.lifetime, ++last_serial_};
  auto replaced = records_.end();
  if (auto known = by_key_.find(added.key); known != by_key_.end()) {
    auto own = std::ranges::find_if(known->second, [&](position old) { return old->sender == sender; });
    if (own != known->second.end() || known->second.size() >= limits_.max_records_per_key)
      replaced = own != known->second.end() ? *own : known->second.front();
  }
  auto used = senders_.contains(sender) ? senders_.at(sender).bytes : 0;
  if (replaced != records_.end() && replaced->sender == sender)
    used -= replaced->cost();
  if (used + added.cost() > limits_.max_bytes_per_sender)
    return fail(errc::overloaded, "The peer has stored too many DHT records.", sender.text());
  if (replaced != records_.end())
    erase(replaced);
  bytes_ += added.cost();
  set_share(sender, senders_[sender].bytes + added.cost());
  auto place = records_.insert(records_.end(), std::move(added));
  by_key_[place->key].push_back(place);
  senders_.at(sender).records[place->serial] = place;
  while (bytes_ > limits_.max_bytes)
    erase(senders_.at(senders_by_size_.rbegin()->second).records.begin()->second);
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

void record_cache::set_share(const peer_id& sender, std::size_t size) {
  senders_by_size_.erase({std::exchange(senders_.at(sender).bytes, size), sender});
  if (size > 0)
    senders_by_size_.emplace(size, sender);
  else
    senders_.erase(sender);
}

void record_cache::erase(position old) {
  bytes_ -= old->cost();
  senders_.at(old->sender).records.erase(old->serial);
  set_share(old->sender, senders_.at(old->sender).bytes - old->cost());
  auto& siblings = by_key_.at(old->key);
  std::erase(siblings, old);
  if (siblings.empty())
    by_key_.erase(old->key);
  records_.erase(old);
}

} // namespace weir::libp2p
