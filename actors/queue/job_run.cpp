#include "actors/queue/job_run.hpp"

#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "messages/support/log.hpp"

#include <map>

namespace weir::queue {

void job_run::finish(const result<std::string>& outcome) {
  if (is_stopping())
    return self->quit();
  if (!outcome)
    spdlog::warn("Job {} of {} failed: {}", job.name, job.owner.value, to_string(outcome.error()));
  const auto message = outcome                         ? *outcome
                       : outcome.error().value.empty() ? outcome.error().message
                                                       : outcome.error().message + " (" + outcome.error().value + ")";
  auto build = [this, state = outcome ? "done" : "failed", message](const records::reader& newest) {
    return finish_run(newest, {job.owner, job.name}, job.runs, state, message, d.world.wall());
  };
  d.commits.commit(self, build, [this](const status&) { self->quit(); });
}

void job_run::commit(build_transaction build, const std::function<status()>& next) {
  d.commits.commit(self, std::move(build), [this, next](const status& s) { check(s ? next() : s); },
                   {.patient = false});
}

namespace job_running {

using run_actor = caf::typed_actor<follows_log, caf::reacts_to<atom::start>>;

struct run_state {
  explicit run_state(run_actor::pointer self) { run.self = self; }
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
  const std::map<std::string_view, status (*)(job_run&)> kinds{{"gc", run_gc},         {"check", run_check},
                                                               {"backup", run_backup}, {"offload", run_offload},
                                                               {"pin", run_pin},       {"folder", run_folder}};
  const auto found = kinds.find(run.job.settings.kind);
  return found == kinds.end() ? fail(errc::unsupported, "This version does not know the job's kind.")
                              : found->second(run);
}

run_actor::behavior_type behavior(self_of<run_actor, run_state> self, const domain& d, const job_services& services,
                                  const queue_job& job, const std::shared_ptr<std::atomic<bool>>& cancelled) {
  prepare(self);
  auto& run = self->state.run;
  run = {self, d, services, job, cancelled};
  const std::vector kinds{event_kind::fetch_done, event_kind::fetch_failed, event_kind::fetch_removed};
  if (job.settings.kind == "pin")
    follow_log(self, d, d.look()->at(), kinds);
  self->send(run_actor{self}, atom::start_v);
  return {
      log_handler(self, d, kinds,
                  [&run](const event& e) {
                    if (run.on_fetch_event)
                      run.on_fetch_event(e);
                  }),
      [&run](atom::start) { run.check(start(run)); },
  };
}

} // namespace job_running

caf::actor spawn_job_run(caf::actor_system& system, const domain& d, const job_services& services, const queue_job& job,
                         const std::shared_ptr<std::atomic<bool>>& cancelled) {
  return caf::actor_cast<caf::actor>(
      d.detach ? system.spawn<caf::detached>(job_running::behavior, d, services, job, cancelled)
               : system.spawn(job_running::behavior, d, services, job, cancelled));
}

} // namespace weir::queue
