#include "actors/queue/job_queue.hpp"

#include "actors/ipfs/routing/due_timer.hpp"
#include "actors/queue/backups.hpp"
#include "actors/queue/folder_watcher.hpp"
#include "actors/queue/job_run.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "messages/support/log.hpp"

#include <caf/send.hpp>

#include <map>
#include <set>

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

struct queue_state {
  explicit queue_state(job_queue_actor::pointer self) : self{self} {}
  queue_state(const queue_state&) = delete;
  queue_state& operator=(const queue_state&) = delete;
  ~queue_state() {
    for (auto& [key, each] : tracked) {
      stop_run(each);
      stop_watchers(each);
    }
  }

  struct tracked_job {
    job_settings watched; ///< what the watchers were started for
    caf::actor events;
    std::unique_ptr<folder_watcher> folder;
    std::shared_ptr<std::atomic<bool>> woken = std::make_shared<std::atomic<bool>>(); ///< an atom::wake is on its way
    caf::actor run;
    std::uint64_t number = 0; ///< of that run
    std::shared_ptr<std::atomic<bool>> cancelled;
    bool committing = false;
  };

  static void stop_run(tracked_job& each) {
    if (each.run && !each.cancelled->exchange(true))
      caf::anon_send_exit(each.run, caf::exit_reason::user_shutdown);
  }

  static void stop_watchers(tracked_job& each) {
    if (each.events)
      caf::anon_send_exit(std::exchange(each.events, {}), caf::exit_reason::user_shutdown);
    each.folder.reset();
    each.watched = {};
  }

  /// The message names the job as "OWNER NAME". The handle is weak, so that the watchers do not keep the queue alive.
  std::function<void()> waker(const queue_job& job, const tracked_job& each, const std::string& trigger) const {
    return [to = self->address(), key = job.owner.value + " " + job.name, trigger, woken = each.woken] {
      if (const auto handle = caf::actor_cast<job_queue_actor>(to); handle && !woken->exchange(true))
        caf::anon_send(handle, atom::wake_v, key, trigger);
    };
  }

  void watch(const queue_job& job, tracked_job& each) const {
    if (each.watched == job.settings)
      return;
    stop_watchers(each);
    each.watched = job.settings;
    if (!job.settings.on.empty())
      each.events =
          caf::actor_cast<caf::actor>(self->system().spawn(event_watcher, d, job, waker(job, each, job.settings.on)));
    if (job.settings.kind == "folder")
      each.folder = std::make_unique<folder_watcher>(job.settings.source, services.data, waker(job, each, "folder"));
  }

  void on_trigger(const std::string& named, const std::string& trigger) {
    const auto space = named.rfind(' ');
    const job_key key{owner_id{named.substr(0, space)}, named.substr(space + 1)};
    if (const auto found = tracked.find(key); found != tracked.end())
      found->second.woken->store(false);
    d.commits.commit(
        self, [this, key, trigger](const records::reader& r) { return request_run(r, key, trigger, d.world.wall()); },
        [](const status&) {});
  }

  void commit(const job_key& key, build_transaction build, const std::function<void()>& then = {}) {
    tracked[key].committing = true;
    d.commits.commit(self, std::move(build), [this, key, then](const status& s) {
      if (!s) {
        spdlog::error("Cannot record a run of job {}: {}", std::get<1>(key), to_string(s.error()));
        return run_after(self, d.commits.timer, std::chrono::minutes{1}, [this, key] {
          tracked[key].committing = false;
          reconcile();
        });
      }
      tracked[key].committing = false;
      if (then)
        then();
      reconcile();
    });
  }

  void spawn_run(const job_key& key) {
    const auto job = find_job(*d.look(), key);
    if (!job || !job->running)
      return;
    auto& each = tracked[key];
    each.number = job->runs;
    each.cancelled = std::make_shared<std::atomic<bool>>();
    each.run = spawn_job_run(self->system(), d, services, *job, each.cancelled);
    self->monitor(each.run);
  }

  bool has_room_for(const queue_job& job) const {
    std::size_t all = 0, own = 0;
    for (const auto& [key, each] : tracked)
      if (each.run || each.committing) {
        ++all;
        own += std::get<0>(key) == job.owner ? 1 : 0;
      }
    return job.by_operator ? own < max_running : all < max_running && own < max_running_per_user;
  }

  void reconcile(const queue_job& job) {
    const job_key key{job.owner, job.name};
    auto& each = tracked[key];
    watch(job, each);
    if (!job.running || job.runs != each.number)
      stop_run(each);
    if (each.run || each.committing)
      return;
    const auto wait = job.due.value - d.world.wall().value;
    if (job.running)
      commit(key, [this, key, number = job.runs](const records::reader& r) {
        return finish_orphaned_run(r, d.records(), key, number, d.world.wall());
      });
    else if (job.paused || job.due.value == 0)
      return;
    else if (wait > 0)
      timer.set(self, d, std::chrono::milliseconds{wait}, [this] { reconcile(); });
    else if (has_room_for(job))
      commit(
          key, [this, key](const records::reader& r) { return start_run(r, key, d.world.wall()); },
          [this, key] { spawn_run(key); });
  }

  /// Brings watchers, runs and the timer in line with the records. A commit can call it again before it returns.
  void reconcile() {
    again = true;
    if (!configured || d.stopping->load() || std::exchange(reconciling, true))
      return;
    while (std::exchange(again, false)) {
      auto jobs = list_jobs(*d.look(), {}).value_or({});
      std::ranges::stable_sort(jobs, {}, &queue_job::due);
      std::set<job_key> known;
      for (const auto& job : jobs) {
        known.emplace(job.owner, job.name);
        reconcile(job);
      }
      for (auto at = tracked.begin(); at != tracked.end();) {
        const bool removed = !known.contains(at->first);
        if (removed) {
          stop_run(at->second);
          stop_watchers(at->second);
        }
        at = removed && !at->second.run && !at->second.committing ? tracked.erase(at) : std::next(at);
      }
    }
    reconciling = false;
  }

  void on_down(const caf::down_msg& down) {
    for (auto& [key, each] : tracked)
      if (each.run && each.run.address() == down.source)
        each.run = {};
    reconcile();
  }

  static constexpr const char* name = "job_queue";
  job_queue_actor::pointer self;
  domain d;
  job_services services;
  std::map<job_key, tracked_job> tracked;
  routing::due_timer timer;
  bool configured = false, reconciling = false, again = false;
};

job_queue_actor::behavior_type behavior(self_of<job_queue_actor, queue_state> self, const domain& d,
                                        const job_services& services, const configured_jobs& jobs) {
  prepare(self);
  self->state.d = d;
  self->state.services = services;
  self->set_down_handler([self](const caf::down_msg& down) { self->state.on_down(down); });
  const std::vector kinds{event_kind::queue_changed, event_kind::queue_cancelled};
  follow_log(self, d, d.look()->at(), kinds);
  d.commits.commit(
      self,
      [d, jobs](const records::reader& newest) {
        return apply_configuration(newest, jobs ? *jobs : std::vector<queue_job>{}, d.world.wall());
      },
      [self](const status& s) {
        if (!s)
          spdlog::error("Cannot store the jobs of the configuration: {}", to_string(s.error()));
        self->state.configured = true;
        self->state.reconcile();
      });
  return {
      log_handler(self, d, kinds, [self](const event&) { self->state.reconcile(); }),
      [self](atom::wake, const std::string& job, const std::string& trigger) { self->state.on_trigger(job, trigger); },
  };
}

} // namespace job_scheduling

job_queue_actor spawn_job_queue(caf::actor_system& system, const domain& d, const job_services& services,
                                const configured_jobs& configured) {
  return system.spawn(job_scheduling::behavior, d, services, configured);
}

} // namespace weir::queue
