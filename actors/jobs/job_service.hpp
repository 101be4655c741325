#pragma once
// Runs the jobs of the job queue (actors/model/queue/job_records.hpp) when they are due, and records each run.
//
// in:  job_requests.hpp; queue.changed; triggers from the watchers of events and folders
// out: queue.started, queue.done, queue.failed, queue.cancelled
// Survives a restart: the jobs with their due times. A run that was interrupted counts as failed and is repeated.
#include "actors/jobs/job_queue.hpp"
#include "actors/support/service/service.hpp"

namespace weir::queue {

/// The jobs that a queue runs.
enum class queue_scope : std::uint8_t {
  none,   ///< a node that is alone and lacks the role core
  all,    ///< any other node that is alone
  member, ///< its folder jobs; it also stores the member's configured jobs
  leader, ///< all other jobs of a cluster
};

std::shared_ptr<service> make_job_queue(queue_scope scope, job_services services, const configured_jobs& configured);

} // namespace weir::queue
