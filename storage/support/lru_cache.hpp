#pragma once
// A map that evicts its least recently used entries. Not thread-safe.
#include <cstdint>
#include <list>
#include <unordered_map>
#include <utility>

namespace weir {

template <class Key, class Value>
class lru_cache {
public:
  /// Entries are evicted while their weights exceed `max_weight`. The newest one stays, whatever it weighs.
  explicit lru_cache(std::uint64_t max_weight) : max_weight_{max_weight} {}
  lru_cache(const lru_cache& other) : max_weight_{other.max_weight_}, weight_{other.weight_}, entries_{other.entries_} {
    for (auto at = entries_.begin(); at != entries_.end(); ++at)
      index_.emplace(at->key, at);
  }
  lru_cache(lru_cache&&) noexcept = default;
  lru_cache& operator=(const lru_cache& other) {
    *this = lru_cache{other};
    return *this;
  }
  lru_cache& operator=(lru_cache&&) noexcept = default;
  ~lru_cache() = default;

  /// Does not count as a use.
  bool contains(const Key& key) const { return index_.contains(key); }

  /// Returns null if the key is absent. The pointer is valid until the next `put`.
  const Value* find(const Key& key) {
    const auto found = index_.find(key);
    if (found == index_.end())
      return nullptr;
    entries_.splice(entries_.begin(), entries_, found->second);
    return &found->second->value;
  }

  /// Adds or replaces the entry.
  const Value& put(Key key, Value value, std::uint64_t weight = 1) {
    if (const auto found = index_.find(key); found != index_.end())
      erase(found->second);
    entries_.push_front({key, std::move(value), weight});
    index_.emplace(std::move(key), entries_.begin());
    weight_ += weight;
    while (weight_ > max_weight_ && entries_.size() > 1)
      erase(std::prev(entries_.end()));
    return entries_.front().value;
  }

private:
  struct entry {
    Key key;
    Value value;
    std::uint64_t weight;
  };
  using position = typename std::list<entry>::iterator;

  void erase(position at) {
    weight_ -= at->weight;
    index_.erase(at->key);
    entries_.erase(at);
  }

  std::uint64_t max_weight_, weight_ = 0;
  std::list<entry> entries_; ///< most recently used first
  std::unordered_map<Key, position> index_;
};

} // namespace weir
