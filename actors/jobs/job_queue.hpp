#pragma once
// What the actor tree gives the job queue (job_service.hpp).
#include "messages/actors/collections.hpp"
#include "messages/actors/routing.hpp"
#include "messages/actors/store.hpp"

#include <filesystem>

namespace weir::queue {

struct queue_job;
struct stretch_parts;

/// What jobs work with. A job that needs a null handle fails.
struct job_services {
  keeper_actor keeper;
  content_actor content;
  object_store_actor objects;
  routing::router_actor router;
  std::filesystem::path data;                       ///< the data folder
  std::shared_ptr<const stretch_parts> stretches{}; ///< null if files must fit the disk
};

/// The jobs of the configuration file; null for none.
using configured_jobs = std::shared_ptr<const std::vector<queue_job>>;

} // namespace weir::queue
