#include "actors/jobs/interrupted_run.hpp"

#include "actors/collections/entries.hpp"
#include "actors/store/content/stretches.hpp"
#include "storage/records/groups/transaction_batch.hpp"

#include <algorithm>

namespace weir::queue {

result<std::optional<transaction_builder>> continue_stretches(const records::reader& state, const queue_job& job,
                                                              std::uint64_t number, unix_ms now) {
  constexpr std::ptrdiff_t max_idle_runs = 8;
  const job_key key{job.owner, job.name};
  WEIR_TRY(const auto all, stretches::list(state));
  unix_ms newest{};
  for (const auto& each : all)
    if (stretches::is_continued_by(job, each))
      newest = std::max(newest, each.record.created);
  WEIR_TRY(const auto runs, runs_of(state, key));
  const auto is_idle = [newest](const queue_run& run) { return run.started > newest; };
  if (newest == unix_ms{} || job.runs != number || std::ranges::count_if(runs, is_idle) >= max_idle_runs)
    return std::optional<transaction_builder>{};
  records::transaction_batch batch{state};
  WEIR_CHECK(batch.add(finish_run(state, key, number, "cancelled",
                                  "The node was restarted. The next run continues a large file.", now,
                                  {errc::shutting_down})));
  WEIR_CHECK(batch.add(request_run(batch, key, "retry", now)));
  return std::optional{std::move(batch).take()};
}

result<bool> has_stored_since(const records::reader& state, const queue_job& job, revision start) {
  if (job.settings.kind != "folder")
    return false;
  WEIR_TRY(const auto target, collections::find_by_name(state, job.owner, job.settings.target));
  if (!target)
    return false;
  WEIR_TRY(const auto row, state.get<collection>(target->id));
  return row.rev > start;
}

} // namespace weir::queue
