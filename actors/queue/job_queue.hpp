#pragma once
// Runs the jobs of the job queue (actors/queue/job_records.hpp) when they are due, and records each run.
//
// in:  queue.changed; atom::wake with a job's key and a trigger, from the watchers of events and folders
// out: queue.started, queue.done, queue.failed, queue.cancelled
// Survives a restart: the jobs with their due times. A run that was interrupted counts as failed and is repeated.
#include "actors/support/subscription.hpp"
#include "messages/actors/collections.hpp"
#include "messages/actors/routing.hpp"
#include "messages/actors/store.hpp"

#include <filesystem>

namespace weir::queue {

struct queue_job;

/// What jobs work with. A job that needs a null handle fails.
struct job_services {
  keeper_actor keeper;
  content_actor content;
  object_store_actor objects;
  routing::router_actor router;
  std::filesystem::path data; ///< the data folder
};

using job_queue_actor = caf::typed_actor<follows_log, caf::reacts_to<atom::wake, std::string, std::string>>;

/// The jobs of the configuration file; null for none.
using configured_jobs = std::shared_ptr<const std::vector<queue_job>>;

job_queue_actor spawn_job_queue(caf::actor_system& system, const domain& d, const job_services& services,
                                const configured_jobs& configured);
/// Every member of a cluster runs this one too. It stores the member's configured jobs and runs its folder jobs.
job_queue_actor spawn_member_job_queue(caf::actor_system& system, const domain& d, const job_services& services,
                                       const configured_jobs& configured);

} // namespace weir::queue
