#pragma once
// How far the running jobs of this process are, and which clients' runs are alive. Both are kept in memory, so they
// cost no commit.
#include "messages/types/ids.hpp"

#include <chrono>
#include <map>
#include <mutex>
#include <optional>

namespace weir {

/// Counts the new and changed files of a run. A file that has failed counts as done.
struct job_progress {
  bool scanning = true; ///< the totals are not known yet
  std::uint64_t files = 0, total_files = 0, bytes = 0, total_bytes = 0;
};

/// A client repeats the request that began its run this often.
inline constexpr std::chrono::seconds run_heartbeat_interval{5};

/// Has one entry for each running job that reports its progress. Thread-safe.
class job_progress_board {
public:
  void set(const owner_id& owner, const std::string& job, const job_progress& progress) {
    const std::lock_guard guard{mutex_};
    jobs_[{owner.value, job}] = progress;
  }

  void erase(const owner_id& owner, const std::string& job) {
    const std::lock_guard guard{mutex_};
    jobs_.erase({owner.value, job});
  }

  std::optional<job_progress> find(const owner_id& owner, const std::string& job) const {
    const std::lock_guard guard{mutex_};
    const auto found = jobs_.find({owner.value, job});
    return found == jobs_.end() ? std::nullopt : std::optional{found->second};
  }

  /// `key` is that of the collection's run. Beyond `max_heartbeats` live runs, a further one is not noted.
  void note_heartbeat(const std::string& collection, const std::string& key) {
    const std::lock_guard guard{mutex_};
    const auto now = std::chrono::steady_clock::now();
    std::erase_if(alive_until_, [now](const auto& run) { return run.second <= now; });
    if (alive_until_.size() < max_heartbeats || alive_until_.contains({collection, key}))
      alive_until_[{collection, key}] = now + 3 * run_heartbeat_interval;
  }

  bool has_heartbeat(const std::string& collection, const std::string& key) const {
    const std::lock_guard guard{mutex_};
    const auto found = alive_until_.find({collection, key});
    return found != alive_until_.end() && std::chrono::steady_clock::now() < found->second;
  }

private:
  static constexpr std::size_t max_heartbeats = 4096;

  mutable std::mutex mutex_;
  std::map<std::pair<std::string, std::string>, job_progress> jobs_;
  std::map<std::pair<std::string, std::string>, std::chrono::steady_clock::time_point> alive_until_;
};

} // namespace weir
