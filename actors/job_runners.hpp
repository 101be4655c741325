#pragma once
// The code of each kind of job, which the tree passes to the job queue. actors/model/queue/job_kinds.hpp has the rules.
#include "actors/backup/folder_backups.hpp"
#include "actors/backup/folder_job.hpp"
#include "actors/model/queue/job_kinds.hpp"

namespace weir::queue {

inline constexpr std::array job_runners{
    job_runner{"gc", run_gc},         job_runner{"check", run_check},
    job_runner{"backup", run_backup}, job_runner{"offload", run_offload},
    job_runner{"pin", run_pin},       job_runner{"folder", run_folder, watch_folder, serve_backup_requests},
    job_runner{"rescan", run_rescan},
};
static_assert(std::ranges::equal(job_runners, job_kinds, {}, &job_runner::kind, &job_kind::name));

} // namespace weir::queue
