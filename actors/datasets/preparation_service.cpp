#include "actors/datasets/preparation_service.hpp"

#include "actors/cluster/data/data_replicas.hpp"
#include "actors/datasets/car_files.hpp"
#include "actors/datasets/list_exchange.hpp"
#include "actors/datasets/preparation_leases.hpp"
#include "actors/datasets/preparation_task.hpp"
#include "actors/datasets/stall_reporter.hpp"
#include "actors/support/prepare.hpp"
#include "actors/support/self.hpp"
#include "actors/support/subscription.hpp"
#include "messages/support/log.hpp"
#include "storage/datasets/remote_source.hpp"
#include "storage/support/crash_point.hpp"

#include <algorithm>
#include <map>

#include <caf/event_based_actor.hpp>

namespace weir {

namespace datasets::service {

constexpr unsigned max_attempts = 3;

using service_actor = preparation_actor::extend<follows_log>;
using task_outcome = std::optional<result<build_transaction>>; ///< empty if the worker died

/// A worker runs one task and exits. The service monitors it, and reads the outcome when it is down.
caf::behavior run_worker(caf::event_based_actor* self, std::shared_ptr<preparation_task> task,
                         std::shared_ptr<task_outcome> outcome, task_environment env) {
  prepare(self);
  return {[self, task = std::move(task), outcome = std::move(outcome), env = std::move(env)](atom::start) {
    outcome->emplace(run_task(*task, env));
    self->quit();
  }};
}

caf::behavior run_mirror(caf::event_based_actor* self, task_environment env) {
  prepare(self);
  return {[env = std::move(env)](atom::start) { mirror_lists(env.d, env.folder); }};
}

lease_key lease_of(const preparation_task& task) {
  return {task.set.id, task.step == preparation_step::generating ? task.planned.index + 1 : 0};
}

struct worker_slot {
  std::shared_ptr<preparation_task> task; ///< null while idle; kept until the outcome is committed
  std::shared_ptr<task_outcome> outcome;
  caf::actor worker;
};

/// What the service remembers of a data set that has work to do.
struct dataset_work {
  std::shared_ptr<open_scan> scan = std::make_shared<open_scan>();
  std::string started_until; ///< the key of the last generation that is done or was given to a worker
  unsigned failed_attempts = 0;
  std::uint64_t last_turn = 0;
};

struct service_state {
  explicit service_state(service_actor::pointer self) : self{self} {}
  ~service_state() {
    for (const auto& slot : slots)
      if (slot.task)
        slot.task->cancelled = true;
    if (list_server)
      caf::anon_send_exit(list_server, caf::exit_reason::user_shutdown);
  }

  std::vector<event_kind> kinds() const {
    using enum event_kind;
    if (!env.d.cluster)
      return {dataset_created, dataset_changed, dataset_removed};
    return {dataset_created,   dataset_changed, dataset_removed, dataset_progress,
            dataset_completed, member_silent,   member_failed,   member_removed};
  }

  std::string worker_id(std::size_t slot) const {
    const auto own = env.d.cluster ? env.d.look()->get<cluster::member>(env.d.cluster->self) : fail(errc::not_found);
    return (own ? own->value.name + "/" : "") + "worker-" + std::to_string(slot + 1);
  }

  void load_work(const records::reader& state) {
    if (const auto seen = state.each<dataset>([this](const stored<dataset>& s) { work[s.value.id]; }); !seen)
      spdlog::error("preparation: cannot read the data sets: {}", to_string(seen.error()));
  }

  void start() {
    if (env.d.cluster)
      join_cluster();
    const auto state = env.d.look();
    load_work(*state);
    follow_log(self, env.d, state->at(), kinds());
    dispatch();
  }

  void on_event(const event& e) {
    if (to_string(e.kind).starts_with("member.")) { // its leases are free now
      load_work(*env.d.look());
      for (auto& [id, w] : work)
        w.started_until.clear();
    } else if (e.kind == event_kind::dataset_progress || e.kind == event_kind::dataset_completed) {
      work[e.subject];
    } else {
      work[e.subject] = {};
    }
    if (mirror && (e.kind == event_kind::dataset_completed || e.kind == event_kind::dataset_removed))
      caf::anon_send(mirror, atom::start_v);
    dispatch();
  }

  void join_cluster() {
    mirror = self->system().spawn<caf::detached>(run_mirror, env);
    // After the first heartbeats, which show the members that are up.
    run_after(self, env.d.commits.timer, std::chrono::milliseconds{3 * env.d.cluster->settings.metric_interval_ms},
              [this] { caf::anon_send(mirror, atom::start_v); });
    const auto state = env.d.look();
    for (const auto& lease : leases_of(*state, {}))
      if (const auto set = state->get<dataset>(lease.dataset);
          lease.member == env.d.cluster->self && (!set || !may_work_on(set->value)))
        drop_lease(self, env.d, {lease.dataset, lease.step}, [] {});
  }

  bool may_work_on(const dataset& set) const {
    return !slots.empty()
           && (!env.d.cluster || set.state == dataset_state::removed || env.d.cluster->can_read_source(set.path));
  }
  bool is_available(const records::reader& state, const lease_key& key) const {
    return !env.d.cluster || (!awaiting_copies.contains(key) && is_lease_available(*env.d.cluster, state, key));
  }

  /// Returns whether a generation is leased. Chooses one whose CAR is done and whose lease is left over.
  bool has_leased_generations(const records::reader& state, preparation_task& task) const {
    bool any = false;
    const auto running = tasks_of(task.set.id);
    for (const auto& lease : env.d.cluster ? leases_of(state, task.set.id) : std::vector<preparation_lease>{}) {
      const lease_key key{lease.dataset, lease.step};
      const auto g = lease.step == 0 ? fail(errc::not_found) : state.get<generation>({lease.dataset, lease.step - 1});
      any = any || g.ok();
      if (g && g->value.done() && is_available(state, key)
          && std::ranges::none_of(running, [&key](auto* other) { return lease_of(*other) == key; })) {
        task.step = preparation_step::generating;
        task.planned = g->value;
      }
    }
    return any;
  }

  std::vector<preparation_task*> tasks_of(const std::string& id) const {
    std::vector<preparation_task*> found;
    for (const auto& slot : slots)
      if (slot.task && slot.task->set.id == id)
        found.push_back(slot.task.get());
    return found;
  }

  /// Cancels the tasks that the record no longer wants. After a failure the other CARs in progress are finished.
  /// Returns whether new tasks may start.
  bool may_start(const dataset& set) const {
    bool any_cancelled = false;
    for (auto* task : tasks_of(set.id)) {
      const bool stopped = set.state == dataset_state::paused || set.state == dataset_state::removed;
      if (task->step != preparation_step::removing && (stopped || task->set.scan != set.scan))
        task->cancelled = true;
      any_cancelled = any_cancelled || task->cancelled;
    }
    return !any_cancelled && (set.state == dataset_state::active || set.state == dataset_state::removed);
  }

  /// Leaves `task` idle if the data set has nothing for a worker at the moment.
  status choose_step(const records::reader& state, dataset_work& w, preparation_task& task) const {
    using enum preparation_step;
    const auto& set = task.set;
    const auto running = tasks_of(set.id);
    const bool leased = set.state != dataset_state::removed && has_leased_generations(state, task);
    if (task.step != idle)
      return {};
    const bool may_lead = is_available(state, {set.id, 0});
    if (set.state == dataset_state::removed || (set.scanned && set.generated == set.generations)) {
      const bool wait = !running.empty() || leased || !may_lead;
      task.step = wait ? idle : set.state == dataset_state::removed ? removing : indexing;
      return {};
    }
    if (!set.scanned && may_lead
        && std::ranges::none_of(running, [](auto* other) { return other->step == scanning; })) {
      task.step = scanning;
      task.scan = w.scan;
      return {};
    }
    const auto take = [&](const stored<generation>& g) {
      w.started_until = records::table_of<generation>::encoded_key(g.value);
      const auto same = [&g](auto* other) {
        return other->step == preparation_step::generating && other->planned.index == g.value.index;
      };
      if (g.value.done() || std::ranges::any_of(running, same) || !is_available(state, {set.id, g.value.index + 1}))
        return true;
      task.step = preparation_step::generating;
      task.planned = g.value;
      return false;
    };
    return state.each<generation>(take, {records::encode_prefix(set.id), std::string{w.started_until}});
  }

  /// The data sets that may start a task, the one that has waited longest first. Forgets those that are at rest.
  std::vector<dataset> ready_datasets(const records::reader& state) {
    std::vector<dataset> ready;
    std::erase_if(work, [&](const auto& item) {
      const auto set = state.get<dataset>(item.first);
      if (set && !may_work_on(set->value))
        stalls.cannot_work_on(item.first);
      if (!set || !may_start(set->value) || !may_work_on(set->value))
        return tasks_of(item.first).empty();
      ready.push_back(set->value);
      return false;
    });
    std::ranges::sort(ready, {}, [this](const dataset& set) { return work[set.id].last_turn; });
    return ready;
  }

  /// Returns whether a task was started.
  bool start_one() {
    const auto state = env.d.look();
    const auto ready = ready_datasets(*state);
    const auto slot = std::ranges::find_if(slots, [](const worker_slot& s) { return !s.task; });
    for (std::size_t i = 0; slot != slots.end() && i < ready.size(); ++i) {
      auto task = std::make_shared<preparation_task>();
      task->set = ready[i];
      task->worker = worker_id(static_cast<std::size_t>(slot - slots.begin()));
      task->updated = env.d.world.wall().value;
      auto& w = work[ready[i].id];
      if (const auto chosen = choose_step(*state, w, *task); !chosen)
        spdlog::error("data set {}: cannot read its generations: {}", ready[i].name, to_string(chosen.error()));
      if (task->step == preparation_step::idle)
        continue;
      w.last_turn = ++turns;
      slot->task = task;
      stalls.working_on(task->set);
      env.d.cluster ? lease_and_run(*slot) : run(*slot);
      return true;
    }
    return false;
  }

  void run(worker_slot& slot) {
    slot.outcome = std::make_shared<task_outcome>();
    slot.worker = env.d.detach ? self->system().spawn<caf::detached>(run_worker, slot.task, slot.outcome, env)
                               : self->system().spawn(run_worker, slot.task, slot.outcome, env);
    self->monitor(slot.worker);
    caf::anon_send(slot.worker, atom::start_v);
  }

  void lease_and_run(worker_slot& slot) {
    const auto take = [this, task = slot.task](const records::reader& newest) -> result<transaction_builder> {
      // Another member may have finished the step, and released its lease, since the task was chosen.
      WEIR_TRY(const auto set, newest.get<dataset>(task->set.id));
      const auto g = newest.get<generation>({task->set.id, task->planned.index});
      if (task->step == preparation_step::generating
              ? !g || g->value.done() != task->planned.done()
              : set.value.state != task->set.state || set.value.scanned != task->set.scanned
                    || set.value.next_generation != task->set.next_generation)
        return fail(errc::cancelled);
      return take_lease(*env.d.cluster, newest, lease_of(*task));
    };
    env.d.commits.commit(self, take, [this, &slot](const status& taken) {
      if (taken)
        return run(slot);
      const bool lost = taken.error().code == errc::cancelled || taken.error().code == errc::not_found;
      if (!lost)
        work[slot.task->set.id].started_until.clear();
      run_after(self, env.d.commits.timer, std::chrono::seconds{lost ? 0 : 5}, [this, &slot] { free_slot(slot); });
    });
  }

  void dispatch() {
    while (!*env.d.stopping && start_one()) {
    }
  }

  void free_slot(worker_slot& slot) {
    slot = {};
    dispatch();
  }

  /// A scan keeps its lease from step to step, because its open folders are on this member.
  void release(worker_slot& slot, bool succeeded = false) {
    if (!env.d.cluster)
      return free_slot(slot);
    const auto key = lease_of(*slot.task);
    if (succeeded && slot.task->step == preparation_step::generating) {
      awaiting_copies.insert(key);
      release_when_copied(self, env.d, *env.shelf, key, [this, key] {
        awaiting_copies.erase(key);
        dispatch();
      });
    } else if (!succeeded || slot.task->step != preparation_step::scanning || !slot.task->scan->scanner) {
      return drop_lease(self, env.d, key, [this, &slot] { free_slot(slot); });
    }
    free_slot(slot);
  }

  void on_worker_down(const caf::down_msg& down) {
    const auto slot = std::ranges::find_if(slots, [&down](const worker_slot& s) { return s.worker == down.source; });
    if (slot == slots.end())
      return;
    auto outcome = std::exchange(*slot->outcome, std::nullopt);
    if (!outcome)
      return on_failure(*slot, fail(errc::internal, "A worker died: " + to_string(from_caf(down.reason))));
    if (!*outcome)
      return on_failure(*slot, outcome->error());
    env.d.commits.commit(self, **outcome, [this, slot](const status& committed) {
      if (!committed)
        return on_failure(*slot, committed.error());
      crash_point("dataset.committed");
      work[slot->task->set.id].failed_attempts = 0;
      release(*slot, true);
    });
  }

  /// A file that changed while it was read is tried again: only its ctime may have changed, or it can be skipped.
  void on_failure(worker_slot& slot, const error& why) {
    const auto task = slot.task;
    auto& w = work[task->set.id];
    w.started_until.clear();
    w.scan = std::make_shared<open_scan>();
    const bool retry = why.code == errc::internal || why.code == errc::changed;
    if (env.d.cluster && why.code == errc::unreachable && !is_remote_source(task->set.path)) { // a member is down
      spdlog::warn("data set {}: will retry: {}", task->set.name, to_string(why));
      stalls.report(task->set.id, {why.code, why.message});
      return run_after(self, env.d.commits.timer, std::chrono::seconds{3}, [this, &slot] {
        work[slot.task->set.id].started_until.clear();
        release(slot);
      });
    }
    if (why.code == errc::cancelled || (retry && ++w.failed_attempts < max_attempts))
      return release(slot);
    spdlog::error("data set {}: {}", task->set.name, to_string(why));
    const auto build = [task, why](const records::reader& newest) { return fail_task(newest, *task, why); };
    env.d.commits.commit(self, build, [this, &slot, task](const status& committed) {
      if (committed && task->step != preparation_step::removing)
        return release(slot);
      // No record stops the task from being started again.
      run_after(self, env.d.commits.timer, std::chrono::seconds{30}, [this, &slot] { release(slot); });
    });
  }

  worker_list workers() const {
    worker_list list;
    for (std::size_t i = 0; i < slots.size(); ++i)
      if (const auto& task = slots[i].task)
        list.workers.push_back(
            {task->worker, task->step, task->set.id, task->planned.index, task->bytes, unix_ms{task->updated.load()}});
      else
        list.workers.push_back({worker_id(i)});
    return list;
  }

  static constexpr const char* name = "preparation_service";
  service_actor::pointer self;
  task_environment env;
  std::vector<worker_slot> slots; ///< never resized after the start
  std::map<std::string, dataset_work> work;
  std::uint64_t turns = 0;
  stall_reporter stalls{self, env.d};
  // In a cluster:
  std::set<lease_key> awaiting_copies;
  cluster::peer_handler list_server;
  caf::actor mirror;
};

service_actor::behavior_type run_service(self_of<service_actor, service_state> self, task_environment env,
                                         std::size_t workers) {
  prepare(self);
  auto& state = self->state;
  state.env = std::move(env);
  state.slots.resize(workers);
  self->set_down_handler([self](const caf::down_msg& down) { self->state.on_worker_down(down); });
  remove_unfinished_cars(*state.env.shelf);
  if (state.env.d.cluster)
    state.list_server = spawn_list_server(self->system(), state.env.d, state.env.folder);
  cluster::when_caught_up(self, state.env.d, [self] { self->state.start(); });
  return {
      [self](const list_workers&) { return self->state.workers(); },
      log_handler(self, state.env.d, state.kinds(), [self](const event& e) { self->state.on_event(e); }),
  };
}

} // namespace datasets::service

preparation_actor spawn_preparation_service(caf::actor_system& system, domain d, std::shared_ptr<piece_shelf> shelf,
                                            std::filesystem::path folder, std::size_t workers,
                                            std::shared_ptr<const dataset_backends> backends) {
  return system.spawn(
      datasets::service::run_service,
      datasets::task_environment{std::move(d), std::move(shelf), std::move(folder), std::move(backends)}, workers);
}

} // namespace weir
