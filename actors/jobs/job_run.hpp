#pragma once
// One run of a job, on an actor of its own. The run commits its own end.
#include "actors/jobs/job_queue.hpp"
#include "actors/model/queue/job_records.hpp"
#include "actors/support/request.hpp"
#include "actors/support/subscription.hpp"
#include "messages/actors/consensus.hpp"

namespace weir::queue {

/// The state of that actor. Its callbacks may keep a reference to it.
struct job_run {
  caf::scheduled_actor* self = nullptr;
  domain d;
  job_services services;
  queue_job job;
  std::shared_ptr<std::atomic<bool>> cancelled;
  std::function<void()> on_exit{};
  std::function<void(const result<std::string>&)> report{}; ///< replaces `finish` in one member's part of a run
  run_failure failure{}; ///< what a kind knows beyond the error with which it finishes

  /// Records the outcome, and ends the actor.
  void finish(const result<std::string>& outcome);
  /// Ends the run if `step` is an error.
  void check(const status& step) {
    if (!step)
      finish(step.error());
  }
  bool is_stopping() const { return cancelled->load() || d.stopping->load(); }

  /// Passes the result of a request to `next`, which returns a status.
  template <class Answer, class Handle, class Next, class... Message>
  status ask(const Handle& to, Next next, Message... message) {
    if (!to)
      return fail(errc::unsupported, "This kind of job needs a node with the API role.");
    request_by(
        self, to, std::chrono::minutes{24 * 60},
        [this, next](const Answer& answer) { check(next(result<Answer>{answer})); },
        [this, next](const caf::error& e) { check(next(result<Answer>{from_caf(e)})); }, std::move(message)...);
    return {};
  }
  /// Commits, and continues with `next`.
  void commit(build_transaction build, const std::function<status()>& next);
};

// The kinds of this folder, as `job_runner::run`.
status run_gc(job_run& run);
status run_check(job_run& run);
status run_backup(job_run& run);
status run_offload(job_run& run);
status run_pin(job_run& run);
status run_rescan(job_run& run);

/// Starts the last run of the job. Setting `cancelled` and sending an exit message stops it.
caf::actor spawn_job_run(caf::actor_system& system, const domain& d, const job_services& services, const queue_job& job,
                         const std::shared_ptr<std::atomic<bool>>& cancelled);
/// Runs this member's part of a job when it gets the leader's request. See cluster_jobs.hpp.
cluster::peer_handler spawn_job_part(caf::actor_system& system, const domain& d, const job_services& services,
                                     const queue_job& job);

} // namespace weir::queue
