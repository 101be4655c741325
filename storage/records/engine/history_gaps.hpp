#pragma once
// The key ranges in which a snapshot has no history (internal to storage/records).
//
// A seek steps over every row that was written after its snapshot, until it finds an older one. Most records have no
// history, so each of many short scans would step over all the history that has been written meanwhile.
#include <algorithm>
#include <map>
#include <mutex>
#include <string>

namespace weir::records {

/// All keys are whole LevelDB keys. Thread-safe.
class history_gaps {
public:
  /// No row lies strictly between the two.
  void add(const std::string& from, std::string to) {
    const std::scoped_lock lock{mutex_};
    if (const auto known = start_by_end_.find(to); known != start_by_end_.end())
      known->second = std::min(known->second, from);
    else if (start_by_end_.size() < max_gaps)
      start_by_end_.emplace(std::move(to), from);
  }

  /// Whether it is known that no row after `from` has the prefix. `from` must not sort before the prefix.
  bool excludes(const std::string& from, const std::string& prefix) const {
    const std::scoped_lock lock{mutex_};
    const auto gap = start_by_end_.upper_bound(from);
    return gap != start_by_end_.end() && gap->second <= from && !gap->first.starts_with(prefix);
  }

private:
  static constexpr std::size_t max_gaps = 16'384; ///< scans in further ones search the history each time

  mutable std::mutex mutex_;
  std::map<std::string, std::string> start_by_end_;
};

} // namespace weir::records
