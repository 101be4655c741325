#pragma once
// How far the running jobs of this process are. It is kept in memory, so progress costs no commit.
#include "messages/types/ids.hpp"

#include <map>
#include <mutex>
#include <optional>

namespace weir {

/// Counts the new and changed files of a run. A file that has failed counts as done.
struct job_progress {
  bool scanning = true; ///< the totals are not known yet
  std::uint64_t files = 0, total_files = 0, bytes = 0, total_bytes = 0;
};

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

private:
  mutable std::mutex mutex_;
  std::map<std::pair<std::string, std::string>, job_progress> jobs_;
};

} // namespace weir
