#pragma once
// The kind folder: makes a collection follow a folder, with the executor of `weir sync`.
#include "actors/jobs/job_run.hpp"

namespace weir::queue {

status run_folder(job_run& run);
/// Returns null for a job with `no_watch`.
std::shared_ptr<void> watch_folder(const job_settings& settings, std::function<void()> changed);

} // namespace weir::queue
