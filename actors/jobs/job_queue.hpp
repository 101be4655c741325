#pragma once
// What the actor tree gives the job queue (job_service.hpp).
#include "messages/actors/collections.hpp"
#include "messages/actors/routing.hpp"
#include "messages/actors/store.hpp"

#include <algorithm>
#include <filesystem>
#include <functional>
#include <span>

namespace weir {
class service;
} // namespace weir

namespace weir::queue {

struct job_run;
struct job_settings;
struct queue_job;
struct stretch_parts;

/// The code of one kind of job.
struct job_runner {
  std::string_view kind;
  /// Returns an error, or calls `run.finish` sooner or later.
  status (*run)(job_run& run) = nullptr;
  /// Optional. Calls `changed`, on any thread, when the job's source changes, until the result is released.
  std::shared_ptr<void> (*watch)(const job_settings& settings, std::function<void()> changed) = nullptr;
  /// Optional. Registers the kind's own requests with the queue.
  void (*serve)(service& jobs) = nullptr;
};

/// What jobs work with. A job that needs a null handle fails.
struct job_services {
  std::span<const job_runner> runners;
  keeper_actor keeper;
  content_actor content;
  object_store_actor objects;
  routing::router_actor router;
  std::filesystem::path data;                       ///< the data folder
  std::shared_ptr<const stretch_parts> stretches{}; ///< null if files must fit the disk

  /// Returns a runner without functions for an unknown kind.
  job_runner runner_of(std::string_view kind) const {
    const auto found = std::ranges::find(runners, kind, &job_runner::kind);
    return found == runners.end() ? job_runner{} : *found;
  }
};

/// The jobs of the configuration file; null for none.
using configured_jobs = std::shared_ptr<const std::vector<queue_job>>;

} // namespace weir::queue
