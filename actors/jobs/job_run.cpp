#include "actors/jobs/job_run.hpp"

#include "actors/jobs/cluster_jobs.hpp"
#include "actors/model/cluster/context.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "messages/support/log.hpp"
#include "storage/support/crash_point.hpp"

namespace weir::queue {

void job_run::finish(const result<std::string>& outcome) {
  if (is_stopping())
    return self->quit();
  if (report)
    return report(outcome);
  crash_point("job.finished");
  if (!outcome)
    spdlog::warn("Job {} of {} failed: {}", job.name, job.owner.value, to_string(outcome.error()));
  const auto message = outcome                         ? *outcome
                       : outcome.error().value.empty() ? outcome.error().message
                                                       : outcome.error().message + " (" + outcome.error().value + ")";
  std::string place; // a backup stays on the member that was the leader
  if (d.cluster && job.settings.kind == "backup") {
    const auto own = d.look()->get<cluster::member>(d.cluster->self);
    place = "Member " + (own ? own->value.name : d.cluster->self) + ": ";
  }
  if (!outcome && failure.reason == errc::none)
    failure.reason = outcome.error().code;
  auto build = [this, state = outcome ? "done" : "failed", text = place + message](const records::reader& newest) {
    return finish_run(newest, {job.owner, job.name}, job.runs, state, text, d.world.wall(), failure);
  };
  d.commits.commit_or_report(self, "cannot record the end of a run", build, [this] { self->quit(); });
}

void job_run::commit(build_transaction build, const std::function<status()>& next) {
  d.commits.commit(self, std::move(build), [this, next](const status& s) { check(s ? next() : s); },
                   {.patient = false});
}

namespace job_running {

using run_actor = caf::typed_actor<caf::reacts_to<atom::start>>;

struct run_state {
  explicit run_state(caf::scheduled_actor* self) { run.self = self; }
  run_state(const run_state&) = delete;
  run_state& operator=(const run_state&) = delete;
  ~run_state() {
    if (run.on_exit)
      run.on_exit();
  }

  static constexpr const char* name = "job_run";
  job_run run;
};

status start(job_run& run) {
  if (run.d.cluster && !run.report && runs_on_every_member(run.job))
    return run_on_every_member(run);
  const auto runner = run.services.runner_of(run.job.settings.kind);
  return runner.run == nullptr ? fail(errc::unsupported, "This version does not know the job's kind.")
                               : runner.run(run);
}

run_actor::behavior_type behavior(self_of<run_actor, run_state> self, const domain& d, const job_services& services,
                                  const queue_job& job, const std::shared_ptr<std::atomic<bool>>& cancelled) {
  prepare(self);
  auto& run = self->state.run;
  run = {self, d, services, job, cancelled};
  self->send(run_actor{self}, atom::start_v);
  return {[&run](atom::start) { run.check(start(run)); }};
}

cluster::peer_handler::behavior_type part(self_of<cluster::peer_handler, run_state> self, const domain& d,
                                          const job_services& services, const queue_job& job) {
  prepare(self);
  auto& run = self->state.run;
  run = {self, d, services, job, std::make_shared<std::atomic<bool>>()};
  return {[self, &run](const cluster::peer_request&) {
    auto answer = self->make_response_promise<cluster::peer_reply>();
    run_as_part(run, [self, answer](const result<std::string>& outcome) {
      auto promise = answer;
      outcome ? promise.deliver(cluster::peer_reply{*outcome}) : promise.deliver(to_caf(outcome.error()));
      self->quit();
    });
    run.check(start(run));
    return answer;
  }};
}

} // namespace job_running

cluster::peer_handler spawn_job_part(caf::actor_system& system, const domain& d, const job_services& services,
                                     const queue_job& job) {
  return system.spawn(job_running::part, d, services, job);
}

caf::actor spawn_job_run(caf::actor_system& system, const domain& d, const job_services& services, const queue_job& job,
                         const std::shared_ptr<std::atomic<bool>>& cancelled) {
  return caf::actor_cast<caf::actor>(
      d.detach ? system.spawn<caf::detached>(job_running::behavior, d, services, job, cancelled)
               : system.spawn(job_running::behavior, d, services, job, cancelled));
}

} // namespace weir::queue
