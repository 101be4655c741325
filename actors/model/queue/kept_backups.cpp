#include "actors/model/queue/kept_backups.hpp"

namespace weir::queue {

result<std::vector<kept_backup>> kept_backups(const records::reader& state) {
  std::vector<kept_backup> found;
  WEIR_TRY(const auto jobs, list_jobs(state, std::nullopt));
  for (const auto& job : jobs) {
    if (job.settings.kind != "backup")
      continue;
    WEIR_TRY(const auto runs, runs_of(state, {job.owner, job.name}));
    auto left = backups_to_keep(job);
    for (auto run = runs.begin(); run != runs.end() && left > 0; ++run) {
      if (run->state == "running") {
        found.push_back({job.name, run->started, unix_ms{INT64_MAX}});
      } else if (run->state == "done") {
        found.push_back({job.name, run->started, run->finished});
        --left;
      }
    }
    if (left > 0 && !runs.empty() && runs.back().number > 1)
      found.push_back({job.name, unix_ms{}, runs.back().started});
  }
  return found;
}

} // namespace weir::queue
