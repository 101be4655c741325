#pragma once
// The CARs of one replication that wait for room: at a provider that is at its limit, or in this node's transfers.
// Room for one deal wakes one CAR, so that a deal costs the same however many CARs wait. Repairs and
// renewals go first. Plain data.
#include "messages/types/address.hpp"

#include <map>
#include <optional>
#include <set>
#include <tuple>
#include <vector>

namespace weir {

template <class Key>
class room_queues {
public:
  /// The CAR can go on when any of `providers` has room. The empty address stands for this node.
  void add(const Key& key, std::uint64_t piece_size, std::vector<address> providers, bool is_upkeep) {
    remove(key);
    release(key);
    const place at{!is_upkeep, piece_size, key};
    for (const auto& provider : providers)
      queues_[provider].insert(at);
    entries_[key] = {at, std::move(providers)};
  }

  /// A repair or a renewal keeps its claim on the providers until `release`, because its CAR may have to be restored.
  void remove(const Key& key) {
    const auto entry = entries_.extract(key);
    if (!entry)
      return;
    for (const auto& provider : entry.mapped().second) {
      auto& queue = queues_[provider];
      queue.erase(entry.mapped().first);
      if (queue.empty())
        queues_.erase(provider);
    }
    if (!std::get<0>(entry.mapped().first))
      claims_[key] = entry.mapped().second;
  }

  void release(const Key& key) { claims_.erase(key); }

  /// Takes the first CAR of the first queue for which `has_room(provider, piece size)` holds. This node's is last.
  template <class HasRoom>
  std::optional<Key> take(const HasRoom& has_room) {
    for (auto queue = queues_.rbegin(); queue != queues_.rend(); ++queue)
      if (auto [is_new, size, key] = *queue->second.begin(); has_room(queue->first, size)) {
        remove(key);
        return key;
      }
    return std::nullopt;
  }

  /// The providers whose next room belongs to a repair or a renewal.
  std::vector<address> awaited_by_upkeep() const {
    std::vector<address> found;
    for (const auto& [provider, queue] : queues_)
      if (!std::get<0>(*queue.begin()))
        found.push_back(provider);
    for (const auto& [key, providers] : claims_)
      found.insert(found.end(), providers.begin(), providers.end());
    std::erase(found, address{});
    return found;
  }

  bool contains(const Key& key) const { return entries_.contains(key); }
  bool empty() const { return entries_.empty() && claims_.empty(); }

private:
  using place = std::tuple<bool, std::uint64_t, Key>; ///< whether it is new data, the size of its piece, and the CAR

  std::map<address, std::set<place>> queues_;
  std::map<Key, std::pair<place, std::vector<address>>> entries_;
  std::map<Key, std::vector<address>> claims_;
};

} // namespace weir
