#pragma once
// The CARs of one replication that wait for room: at a provider that is at its limit, or in this node's transfers.
// Room for one deal wakes one CAR, so that a deal costs the same however many CARs wait. Plain data.
#include "messages/types/address.hpp"

#include <map>
#include <optional>
#include <set>
#include <vector>

namespace weir {

template <class Key>
class room_queues {
public:
  /// The CAR can go on when any of `providers` has room. The empty address stands for this node.
  void add(const Key& key, std::uint64_t piece_size, std::vector<address> providers) {
    remove(key);
    for (const auto& provider : providers)
      queues_[provider].emplace(piece_size, key);
    entries_[key] = {piece_size, std::move(providers)};
  }

  void remove(const Key& key) {
    const auto entry = entries_.extract(key);
    if (!entry)
      return;
    for (const auto& provider : entry.mapped().second) {
      auto& queue = queues_[provider];
      queue.erase({entry.mapped().first, key});
      if (queue.empty())
        queues_.erase(provider);
    }
  }

  /// Takes the smallest CAR of the first queue for which `has_room(provider, piece size)` holds. This node's is last.
  template <class HasRoom>
  std::optional<Key> take(const HasRoom& has_room) {
    for (auto queue = queues_.rbegin(); queue != queues_.rend(); ++queue)
      if (auto [size, key] = *queue->second.begin(); has_room(queue->first, size)) {
        remove(key);
        return key;
      }
    return std::nullopt;
  }

  bool contains(const Key& key) const { return entries_.contains(key); }
  bool empty() const { return entries_.empty(); }

private:
  std::map<address, std::set<std::pair<std::uint64_t, Key>>> queues_;
  std::map<Key, std::pair<std::uint64_t, std::vector<address>>> entries_;
};

} // namespace weir
