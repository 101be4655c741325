#pragma once
// The earliest due time of each key.
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace weir {

template <class Time>
class keyed_due_times {
public:
  void add(const std::string& key, Time due) {
    if (const auto known = by_key_.find(key); known != by_key_.end() && known->second <= due)
      return;
    erase(key);
    by_key_.emplace(key, due);
    by_time_.emplace(due, key);
  }

  void erase(const std::string& key) {
    if (const auto entry = by_key_.extract(key))
      by_time_.erase({entry.mapped(), key});
  }

  /// Removes and returns the keys that are due.
  std::vector<std::string> take_until(Time now) {
    std::vector<std::string> keys;
    while (!by_time_.empty() && by_time_.begin()->first <= now)
      erase(keys.emplace_back(by_time_.begin()->second));
    return keys;
  }

  std::optional<Time> earliest() const {
    return by_time_.empty() ? std::nullopt : std::optional{by_time_.begin()->first};
  }
  std::size_t size() const { return by_key_.size(); }

private:
  std::map<std::string, Time> by_key_;
  std::set<std::pair<Time, std::string>> by_time_;
};

} // namespace weir
