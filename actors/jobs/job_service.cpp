#include "actors/jobs/job_service.hpp"

#include "actors/jobs/cluster_jobs.hpp"
#include "actors/jobs/job_requests.hpp"
#include "actors/jobs/job_run.hpp"
#include "actors/jobs/node_backups.hpp"
#include "actors/model/replicas/data_replicas.hpp"
#include "actors/store/member_copies/cluster_waits.hpp"
#include "actors/support/prepare.hpp"
#include "storage/support/crash_point.hpp"

#include <caf/send.hpp>
#include <caf/typed_event_based_actor.hpp>

#include <map>

namespace weir::queue {

namespace job_scheduling {

constexpr std::size_t max_running = 8, max_running_per_user = 2;
/// At a start, at most this many transactions are searched for events that no run has followed.
constexpr std::uint64_t max_replayed = 10'000;

using event_watcher_actor = caf::typed_actor<follows_log>;

event_watcher_actor::behavior_type event_watcher(event_watcher_actor::pointer self, const domain& d,
                                                 const queue_job& job, const std::function<void()>& happened) {
  prepare(self);
  const std::vector kinds{event_kind_from_name(job.settings.on).value_or(event_kind::node_started)};
  const auto head = d.records().head().value;
  follow_log(self, d,
             revision{std::max({job.seen.value, head - std::min(head, max_replayed),
                                std::max<std::uint64_t>(d.records().oldest().value, 1) - 1})},
             kinds);
  return {log_handler(self, d, kinds, [job, happened](const event& e) {
    if (job.by_operator || e.owner == job.owner)
      happened();
  })};
}

/// A watcher asks for a run.
struct job_trigger {
  using response = nothing;
  std::string item, trigger;
};

/// The items are "OWNER NAME" for a job, and this one.
constexpr const char* configuration_item = "configuration";

std::string item_of(const owner_id& owner, const std::string& name) {
  return owner.value + " " + name;
}

job_key key_of(const std::string& item) {
  const auto space = item.rfind(' ');
  return {owner_id{item.substr(0, space)}, item.substr(space + 1)};
}

struct tracked_job {
  tracked_job() = default;
  tracked_job(const tracked_job&) = delete;
  tracked_job& operator=(const tracked_job&) = delete;
  ~tracked_job() {
    stop_run();
    stop_watchers();
  }

  void stop_run() const {
    if (run && !cancelled->exchange(true))
      caf::anon_send_exit(run, caf::exit_reason::user_shutdown);
  }

  void stop_watchers() {
    if (events)
      caf::anon_send_exit(std::exchange(events, {}), caf::exit_reason::user_shutdown);
    source.reset();
    watched = {};
  }

  job_settings watched; ///< what the watchers were started for
  caf::actor events;
  std::shared_ptr<void> source; ///< the result of `job_runner::watch`
  std::shared_ptr<std::atomic<bool>> triggered = std::make_shared<std::atomic<bool>>(); ///< a trigger is on its way
  caf::actor run;
  std::uint64_t run_number = 0;
  std::shared_ptr<std::atomic<bool>> cancelled;
};

class job_queue : public service {
public:
  job_queue(queue_scope scope, job_services services, std::vector<queue_job> declared)
      : service{{.events = {event_kind::queue_changed, event_kind::queue_cancelled}}}, scope_{scope},
        services_{std::move(services)}, declared_{std::move(declared)} {
    serve_job_requests(*this);
    for (const auto& runner : services_.runners)
      if (runner.serve != nullptr)
        runner.serve(*this);
    serve(&job_queue::on_trigger);
  }

private:
  status start(const records::reader& /* state */) override {
    if (scope_ != queue_scope::none)
      cluster::when_caught_up(self(), env(), [this] { mark(configuration_item); });
    return {};
  }

  void on_event(const event& e) override {
    if (!started_)
      return;
    if (scope_ == queue_scope::member && !fact_of(e, "removed").empty())
      mark(configuration_item); // another member may have removed a job that this one declares too
    mark(item_of(e.owner, e.subject));
  }

  task<nothing> reconcile(const std::string& item) override {
    return item == configuration_item ? configure() : schedule(item);
  }

  task<nothing> remove_owned(const owner_id& owner) override {
    WEIR_CO_TRY(const auto jobs, list_jobs(*newest(), owner));
    for (const auto& job : jobs)
      WEIR_AWAIT_CHECK(commit([&job](const records::reader& state) {
        return remove_job(state, {job.owner, job.name});
      }));
    co_return nothing{};
  }

  /// The stored jobs run even if those of the configuration cannot be stored.
  task<nothing> configure() {
    const auto build = [this](const records::reader& state) -> result<transaction_builder> {
      if (scope_ == queue_scope::member)
        return apply_member_configuration(state, env().cluster->self, declared_, !configured_, now());
      return scope_ == queue_scope::all ? apply_configuration(state, declared_, now()) : transaction_builder{};
    };
    WEIR_AWAIT_RESULT(const auto committed, commit(build));
    configured_ = configured_ || committed.ok();
    if (!started_) {
      WEIR_CO_TRY(auto jobs, list_jobs(*newest(), {}));
      std::ranges::stable_sort(jobs, {}, &queue_job::due);
      for (const auto& job : jobs)
        mark(item_of(job.owner, job.name));
      started_ = true;
    }
    co_return committed;
  }

  bool is_in_scope(const queue_job& job) const {
    return scope_ == queue_scope::all
           || fixed_member_of(job) == (scope_ == queue_scope::member ? env().cluster->self : "");
  }

  /// Brings the watchers and the run of a job in line with its record.
  task<nothing> schedule(const std::string& item) {
    const auto key = key_of(item);
    const auto job = find_job(*newest(), key);
    if (!job && job.error().code != errc::not_found)
      return job.error();
    waiting_.erase(item);
    const bool is_own = job && is_in_scope(*job);
    auto& tracked = tracked_[item];
    is_own ? watch(*job, tracked) : tracked.stop_watchers();
    if (!is_own || !job->running || job->runs != tracked.run_number)
      tracked.stop_run();
    if (tracked.run)
      return nothing{}; // its end marks the job
    if (!is_own)
      tracked_.erase(item);
    else if (job->running)
      return finish_orphan(*job);
    else if (job->paused || job->due.value == 0)
      return nothing{};
    else if (is_due_too_late(*job, now()))
      return correct_schedule(item, wakeup_time(*job));
    else if (job->due > now())
      mark_at(item, wakeup_time(*job));
    else if (has_room_for(*job))
      return begin_run(item);
    else
      waiting_[item] = job->due;
    return nothing{};
  }

  /// Timers stand still while the machine sleeps, and no event tells that it woke. So a job whose run must not wait
  /// for that long compares its due time with the clock every minute.
  unix_ms wakeup_time(const queue_job& job) const {
    constexpr std::int64_t max_wait_ms = 60'000;
    const bool is_nightly = job.settings.no_watch || !job.settings.at.empty();
    return is_nightly ? std::min(job.due, unix_ms{now().value + max_wait_ms}) : job.due;
  }

  /// The event of a correction marks the job. The chain may have to show first which clock was wrong.
  task<nothing> correct_schedule(const std::string& item, unix_ms wakeup) {
    mark_at(item, wakeup);
    if (env().has_chain())
      mark_at(item, current_epoch() + 1);
    return commit([this, key = key_of(item)](const records::reader& state) {
      return correct_due_time(state, key, clock_reading{env()});
    });
  }

  task<nothing> finish_orphan(queue_job job) {
    WEIR_AWAIT_CHECK(commit([this, &job](const records::reader& state) {
      return finish_orphaned_run(state, env().records(), {job.owner, job.name}, job.runs, now());
    }));
    mark(item_of(job.owner, job.name));
    co_return nothing{};
  }

  /// One pass runs at a time, so no other run starts meanwhile.
  bool has_room_for(const queue_job& job) const {
    std::size_t all = 0, own = 0;
    for (const auto& [item, tracked] : tracked_)
      if (tracked.run) {
        ++all;
        own += std::get<0>(key_of(item)) == job.owner ? 1 : 0;
      }
    return job.by_operator ? own < max_running : all < max_running && own < max_running_per_user;
  }

  task<nothing> begin_run(std::string item) {
    const auto key = key_of(item);
    WEIR_AWAIT_CHECK(commit([this, &key](const records::reader& state) { return start_run(state, key, now()); }));
    crash_point("job.started");
    const auto job = find_job(*newest(), key);
    if (!job || !job->running) {
      mark(item);
      co_return nothing{};
    }
    auto& tracked = tracked_[item];
    tracked.run_number = job->runs;
    tracked.cancelled = std::make_shared<std::atomic<bool>>();
    tracked.run = spawn_job_run(self()->system(), env(), services_, *job, tracked.cancelled);
    const actor_wakeup ended{self(), [this, item] { on_run_ended(item); }};
    tracked.run->attach_functor([ended] { ended.send(); });
    co_return nothing{};
  }

  /// The job that has been due for the longest gets the room.
  void on_run_ended(const std::string& item) {
    tracked_[item].run = {};
    std::multimap<unix_ms, std::string> by_due;
    for (const auto& [other, due] : waiting_)
      by_due.emplace(due, other);
    for (const auto& [due, other] : by_due)
      mark(other);
    mark(item);
  }

  void watch(const queue_job& job, tracked_job& tracked) const {
    if (tracked.watched == job.settings)
      return;
    tracked.stop_watchers();
    tracked.watched = job.settings;
    // The handle is weak, so that the watchers do not keep the queue alive.
    const auto trigger = [&](const std::string& name) -> std::function<void()> {
      return [to = self()->address(), q = job_trigger{item_of(job.owner, job.name), name}, sent = tracked.triggered] {
        // cast: the weak pointer is to this actor
        if (const auto handle = caf::actor_cast<service_actor>(to); handle && !sent->exchange(true))
          caf::anon_send(handle, service_request{{}, q});
      };
    };
    if (!job.settings.on.empty())
      tracked.events =
          caf::actor_cast<caf::actor>(self()->system().spawn(event_watcher, env(), job, trigger(job.settings.on)));
    if (const auto runner = services_.runner_of(job.settings.kind); runner.watch != nullptr)
      tracked.source = runner.watch(job.settings, trigger(job.settings.kind));
  }

  task<nothing> on_trigger(const request_context& /* c */, const job_trigger& q) {
    if (const auto found = tracked_.find(q.item); found != tracked_.end())
      found->second.triggered->store(false);
    return commit(
        [this, &q](const records::reader& state) { return request_run(state, key_of(q.item), q.trigger, now()); });
  }

  queue_scope scope_;
  job_services services_;
  std::vector<queue_job> declared_;
  std::map<std::string, tracked_job> tracked_;
  std::map<std::string, unix_ms> waiting_; ///< the due times of the jobs that have no room
  bool started_ = false, configured_ = false;
};

} // namespace job_scheduling

std::shared_ptr<service> make_job_queue(queue_scope scope, job_services services, const configured_jobs& configured) {
  return std::make_shared<job_scheduling::job_queue>(scope, std::move(services),
                                                     configured ? *configured : std::vector<queue_job>{});
}

} // namespace weir::queue
