#include "actors/jobs/cluster_jobs.hpp"

#include "actors/model/queue/job_kinds.hpp"
#include "actors/model/replicas/components.hpp"
#include "actors/support/prepare.hpp"
#include "storage/records/groups/transaction_batch.hpp"

#include <caf/typed_event_based_actor.hpp>

namespace weir::queue {

namespace member_jobs {

using outcome_handler = std::function<void(const result<std::string>&)>;

constexpr const char* run_method = "queue.run";
constexpr std::chrono::minutes part_timeout{24 * 60};

void call_member(job_run& run, const std::string& to, const char* method, std::string body,
                 const outcome_handler& done) {
  request_by(
      run.self, run.d.cluster->peers, 2 * part_timeout, [done](const cluster::peer_reply& r) { done(r.body); },
      [done](const caf::error& e) { done(from_caf(e)); },
      cluster::peer_call{to, method, std::move(body), part_timeout});
}

std::string text_of(const result<std::string>& outcome) {
  return outcome ? *outcome : outcome.error().message;
}

result<std::string> combined(const std::vector<std::pair<std::string, result<std::string>>>& parts) {
  std::string text;
  for (const bool succeeded : {false, true}) // failures first, because a long message is cut off
    for (const auto& [name, outcome] : parts)
      if (outcome.ok() == succeeded)
        text.append(text.empty() ? "" : " ").append("Member " + name + ": ").append(text_of(outcome));
  if (std::ranges::all_of(parts, [](const auto& part) { return part.second.ok(); }))
    return text;
  return fail(errc::precondition, text);
}

cluster::peer_handler::behavior_type server(cluster::peer_handler::pointer self, const domain& d,
                                            const job_services& services) {
  prepare(self);
  self->send(d.cluster->peers,
             cluster::register_method{run_method, cluster::call_policy::members, cluster::peer_handler{self}});
  return {[self, d, services](const cluster::peer_request& request) -> caf::result<cluster::peer_reply> {
    const auto job = records::decode<queue_job>(request.body);
    if (!job || !runs_on_every_member(*job))
      return to_caf(fail(errc::invalid_argument, "This member does not run such a job for another."));
    return self->delegate(spawn_job_part(self->system(), d, services, *job), request);
  }};
}

} // namespace member_jobs

std::string plain_origin(const queue_job& job) {
  return job.origin.substr(0, job.origin.find('@'));
}

std::string member_of(const queue_job& job) {
  const auto at = job.origin.find('@');
  return at == std::string::npos ? std::string{} : job.origin.substr(at + 1);
}

bool runs_on_every_member(const queue_job& job) {
  return find_job_kind(job.settings.kind).placement == job_placement::every_member;
}

std::string fixed_member_of(const queue_job& job) {
  return find_job_kind(job.settings.kind).placement == job_placement::one_member ? member_of(job) : std::string{};
}

result<transaction_builder> apply_member_configuration(const records::reader& state, const std::string& self,
                                                       const std::vector<queue_job>& configured, bool starting,
                                                       unix_ms now) {
  records::transaction_batch batch{state};
  const auto origin = "config@" + self;
  WEIR_TRY(const auto jobs, list_jobs(state, node_owner));
  WEIR_TRY(const auto members, state.list<cluster::member>(2));
  for (const auto& job : jobs) {
    const bool is_own = job.origin == origin || (job.origin == "config" && members.size() == 1);
    if (starting && is_own && std::ranges::count(configured, job.name, &queue_job::name) == 0)
      WEIR_CHECK(batch.add(remove_job(batch, {job.owner, job.name})));
  }
  for (auto job : configured) {
    const auto known = std::ranges::find(jobs, job.name, &queue_job::name);
    job.origin = origin;
    if (starting || known == jobs.end() || plain_origin(*known) != "config")
      WEIR_CHECK(batch.add(put_job(batch, job, now)));
  }
  return std::move(batch).take();
}

status run_on_every_member(job_run& run) {
  using namespace member_jobs;
  WEIR_TRY(const auto members, run.d.look()->list<cluster::member>());
  const auto parts = std::make_shared<std::vector<std::pair<std::string, result<std::string>>>>();
  const auto body = records::encode(run.job);
  for (const auto& m : members) {
    auto answered = [&run, parts, name = m.value.name, count = members.size()](const result<std::string>& outcome) {
      parts->emplace_back(name, outcome);
      if (parts->size() == count)
        run.finish(combined(*parts));
    };
    call_member(run, m.value.id, run_method, body, answered);
  }
  return members.empty() ? status{fail(errc::precondition, "The cluster has no members.")} : status{};
}

/// The store check does not see a Kubo daemon, and leaves a damaged copy counted. In these cases the member also scrubs
/// its copies.
void run_as_part(job_run& run, const std::function<void(const result<std::string>&)>& report) {
  using namespace member_jobs;
  run.report = [&run, report](const result<std::string>& outcome) {
    if (run.job.settings.kind != "check" || (outcome && !components_of(*run.d.cluster).kubo))
      return report(outcome);
    call_member(run, run.d.cluster->self, cluster::scrub_method, {},
                [outcome, report](const result<std::string>& scrubbed) {
                  const auto text = text_of(outcome) + " " + text_of(scrubbed);
                  report(scrubbed && outcome ? result<std::string>{text} : fail(errc::corrupt, text));
                });
  };
}

cluster::peer_handler spawn_job_server(caf::actor_system& system, const domain& d, const job_services& services) {
  return system.spawn(member_jobs::server, d, services);
}

} // namespace weir::queue
