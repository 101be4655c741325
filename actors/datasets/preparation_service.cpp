#include "actors/datasets/preparation_service.hpp"

#include "actors/datasets/dataset_rules.hpp"
#include "actors/datasets/first_of.hpp"
#include "actors/datasets/list_exchange.hpp"
#include "actors/datasets/source_watcher.hpp"
#include "actors/datasets/step_planner.hpp"
#include "actors/model/datasets/dataset_records.hpp"
#include "actors/model/replicas/data_replicas.hpp"
#include "actors/store/member_copies/cluster_waits.hpp"
#include "storage/datasets/remote_source.hpp"
#include "storage/support/crash_point.hpp"

#include <caf/send.hpp>

#include <algorithm>

namespace weir::datasets {

namespace preparing {

constexpr unsigned max_attempts = 3;
constexpr std::size_t max_reviewed_at_once = 4;
/// A data set is stalled after this long without progress.
constexpr std::chrono::milliseconds stall_timeout{10'000};
/// After this long without enough copies of a CAR, the members that are up are counted again.
constexpr std::chrono::seconds copies_timeout{10};

/// The items are the ids of data sets, "worker NUMBER" and "file lists".
constexpr std::string_view worker_item = "worker ";
constexpr const char* lists_item = "file lists";
constexpr const char* all_sets_item = "all data sets"; ///< repeats a `mark_all` that has failed

using task_ptr = std::shared_ptr<preparation_task>;

/// Gives an active preparation a `problem` while no worker can continue it. The state stays `active`, because the work
/// resumes by itself. The next step that succeeds clears the problem.
build_transaction record_stall(const std::string& id, const problem& why) {
  return [id, why](const records::reader& newest) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_TRY(const auto before, newest.find<dataset>(id));
    if (!before || before->value.state != dataset_state::active || before->value.problem.message == why.message)
      return t;
    auto after = before->value;
    after.problem = why;
    update_dataset(*before, after, event_kind::dataset_progress, t);
    return t;
  };
}

class preparation_service : public dataset_rules {
public:
  explicit preparation_service(preparation_parts parts)
      : dataset_rules{{kinds(), parts.workers + 2 + max_reviewed_at_once}, parts.backends}, parts_{std::move(parts)} {
    planner_.workers.resize(std::max<std::size_t>(parts_.workers, 1)); // even without workers, data sets are removed
    serve(&preparation_service::list_workers);
  }

  ~preparation_service() override {
    for (const auto& running : planner_.workers)
      if (running)
        running->cancelled = true;
    if (list_server_)
      caf::anon_send_exit(list_server_, caf::exit_reason::user_shutdown);
  }

private:
  static std::vector<event_kind> kinds() {
    using enum event_kind;
    return {dataset_created, dataset_changed, dataset_removed, dataset_progress, dataset_completed,
            member_seen,     member_silent,   member_failed,   member_removed};
  }

  status start(const records::reader& /* state */) override {
    if (!parts_.core)
      return {};
    planner_.cluster = env().cluster;
    remove_unfinished_cars(*parts_.shelf);
    if (env().cluster) {
      list_server_ = spawn_list_server(self()->system(), env(), parts_.lists);
      sources_.emplace(*this, parts_.backends);
    }
    cluster::when_caught_up(self(), env(), [this] {
      started_ = true;
      if (!mark_all())
        mark(all_sets_item);
      if (sources_)
        run_detached("watching the sources", sources_->run());
    });
    return {};
  }

  status mark_all() {
    const auto state = newest();
    WEIR_TRY(const auto sets, state->list<dataset>());
    for (const auto& set : sets)
      if (set.value.state == dataset_state::active || set.value.state == dataset_state::removed)
        mark(set.value.id);
    for (const auto& lease : leases_of(*state, {}))
      mark(lease.dataset);
    if (env().cluster)
      mark(lists_item);
    return {};
  }

  void on_event(const event& e) override {
    const bool is_progress = e.kind == event_kind::dataset_progress || e.kind == event_kind::dataset_completed;
    if (!started_ || (is_progress && !env().cluster))
      return;
    if (to_string(e.kind).starts_with("member.")) { // its leases may be free now
      for (auto& [id, w] : planner_.work)
        w.started_until.clear();
      if (!mark_all())
        mark(all_sets_item);
    } else {
      if (!is_progress)
        planner_.work[e.subject] = {};
      if (const auto set = newest()->get<dataset>(e.subject))
        planner_.may_start(set->value);
      mark(e.subject);
    }
    if (env().cluster && (e.kind == event_kind::dataset_completed || e.kind == event_kind::dataset_removed))
      mark(lists_item);
    if (!is_progress)
      for (const auto& [key, wake] : std::exchange(waiting_for_change_, {}))
        wake(fail(errc::changed));
  }

  task<nothing> reconcile(const std::string& item) override {
    if (item == all_sets_item)
      return to_result(mark_all());
    if (item == lists_item)
      return run_blocking(pool_lane::transfer, [d = env(), lists = parts_.lists] { return mirror_lists(d, lists); });
    return item.starts_with(worker_item) ? run_worker(std::stoul(item.substr(worker_item.size())) - 1) : review(item);
  }

  void mark_workers() {
    for (std::size_t i = 0; i < planner_.workers.size(); ++i)
      if (!planner_.workers[i])
        mark(std::string{worker_item} + std::to_string(i + 1));
  }

  /// Decides whether this node works on the data set.
  task<nothing> review(const std::string& id) {
    const auto set = newest()->get<dataset>(id);
    const bool is_active = set && set->value.state == dataset_state::active;
    bool may_work = set && (parts_.workers > 0 || set->value.state == dataset_state::removed);
    if (sources_ && set && set->value.state != dataset_state::removed)
      may_work = sources_->may_prepare(set->value) && may_work;
    planner_.work[id].may_work = may_work;
    mark_workers();
    if (may_work)
      co_return nothing{};
    const auto leases = leases_of(*newest(), id);
    for (const auto& lease : leases)
      if (env().cluster && lease.member == env().cluster->self && !planner_.is_in_use({id, lease.step}))
        WEIR_AWAIT_CHECK(drop_lease({id, lease.step}, true));
    if (is_active)
      WEIR_AWAIT_CHECK(check_stalled(*set));
    co_return nothing{};
  }

  /// Is called for an active data set that this node cannot work on.
  task<nothing> check_stalled(const stored<dataset>& set) {
    const auto& id = set.value.id;
    if (!env().cluster)
      return commit(record_stall(id, {errc::precondition,
                                      "The node runs no preparation workers. Enable [deal_preparation_service] "
                                      "and [deal_preparation_worker] in its configuration."}));
    auto& w = planner_.work[id];
    if (std::exchange(w.seen, set.rev) != set.rev)
      w.stalled_at = unix_ms{now().value + stall_timeout.count()};
    if (now() < w.stalled_at) {
      mark_at(id, w.stalled_at);
      return nothing{};
    }
    const auto is_up = [this](const preparation_lease& l) { return cluster::is_responsive(*env().cluster, l.member); };
    if (std::ranges::any_of(leases_of(*newest(), id), is_up))
      return nothing{};
    return commit(record_stall(id, {errc::precondition,
                                    "No member is working on the data set. It needs a core member that is up, has "
                                    "the source under its --reference-root, and has a free worker."}));
  }

  /// One pass of a worker is one step.
  task<nothing> run_worker(std::size_t index) {
    const auto step = planner_.next_task(*newest());
    if (!step)
      co_return nothing{};
    step->worker = worker_id(index);
    step->updated = now().value;
    planner_.workers[index] = step;
    WEIR_AWAIT_RESULT(const auto outcome, lease_and_run(step));
    planner_.workers[index].reset();
    mark_workers();
    co_return outcome;
  }

  task<nothing> lease_and_run(task_ptr step) {
    const auto key = lease_of(*step);
    if (env().cluster) {
      WEIR_AWAIT_RESULT(const auto taken, lease(step));
      if (!taken && (taken.error().code == errc::cancelled || taken.error().code == errc::not_found))
        co_return nothing{};
      if (!taken) {
        WEIR_AWAIT_CHECK(back_off(step));
        co_return taken;
      }
    }
    WEIR_AWAIT_RESULT(const auto outcome, run_step(step));
    if (*env().stopping)
      co_return nothing{};
    if (!outcome)
      WEIR_AWAIT_CHECK(handle_failure(step, outcome.error()));
    // A scan keeps its lease from step to step, because its open folders are on this member.
    const bool keeps_lease = outcome && step->step == preparation_step::scanning && step->scan->scanner;
    if (env().cluster && outcome && step->step == preparation_step::generating)
      std::ignore = release_when_copied(key);
    else if (env().cluster && !keeps_lease)
      WEIR_AWAIT_CHECK(drop_lease(key, !outcome && !sources_->may_prepare(step->set)));
    if (outcome || outcome.error().code == errc::cancelled)
      co_return nothing{};
    auto why = outcome.error();
    why.message = "Data set " + step->set.name + ": " + why.message;
    co_return why;
  }

  task<nothing> lease(const task_ptr& step) const {
    return commit([this, step](const records::reader& state) -> result<transaction_builder> {
      // Another member may have finished the step, and released its lease, since the task was chosen.
      WEIR_TRY(const auto set, state.get<dataset>(step->set.id));
      const auto g = state.get<generation>({step->set.id, step->planned.index});
      if (step->step == preparation_step::generating
              ? !g || g->value.done() != step->planned.done()
              : set.value.state != step->set.state || set.value.scanned != step->set.scanned
                    || set.value.next_generation != step->set.next_generation
                    || set.value.needs_comparison != step->set.needs_comparison)
        return fail(errc::cancelled);
      return take_lease(*env().cluster, state, lease_of(*step));
    });
  }

  /// A lease that stays after an error is this member's to take again. The other members' workers have passed the step,
  /// so one that is `left_to_others` needs an event.
  task<nothing> drop_lease(const lease_key& key, bool left_to_others = false) const {
    return commit([this, key, left_to_others](const records::reader& state) {
      auto t = release_lease(*env().cluster, state, key);
      const auto set = state.get<dataset>(std::get<0>(key));
      if (left_to_others && t && !t->empty() && set && set->value.state == dataset_state::active)
        update_dataset(*set, set->value, event_kind::dataset_changed, *t);
      return t;
    });
  }

  task<nothing> run_step(task_ptr step) {
    if (step->set.problem.code == errc::precondition)
      WEIR_AWAIT_CHECK(commit(record_stall(step->set.id, {})));
    const task_environment environment{env(), parts_.shelf, parts_.lists, parts_.backends,
                                       sources_ ? sources_->monitor() : nullptr};
    WEIR_AWAIT(auto build,
               run_blocking(pool_lane::transfer, [step, environment] { return run_task(*step, environment); }));
    WEIR_AWAIT_CHECK(commit(std::move(build)));
    crash_point("dataset.committed");
    auto& w = planner_.work[step->set.id];
    w.failed_attempts = 0;
    w.retries.reset();
    co_return nothing{};
  }

  /// A file that changed while it was read is tried again: only its ctime may have changed, or it can be skipped.
  task<nothing> handle_failure(task_ptr step, error why) {
    auto& w = planner_.work[step->set.id];
    w.started_until.clear();
    w.scan = std::make_shared<open_scan>();
    if (sources_ && step->step != preparation_step::removing && sources_->leaves_to_others(step->set, why)) {
      w.may_work = false;
      mark(step->set.id);
      co_return nothing{};
    }
    const bool retry = why.code == errc::internal || why.code == errc::changed;
    if (why.code == errc::cancelled || (retry && ++w.failed_attempts < max_attempts))
      co_return nothing{};
    const bool is_member_down = env().cluster && why.code == errc::unreachable && !is_remote_source(step->set.path);
    const bool awaits_offload = why.code == errc::disk_full && parts_.offloads;
    if (awaits_offload)
      why.message += " The preparation goes on when a replication has stored its CARs, or other space is free.";
    const bool is_stall = is_member_down || awaits_offload || why.code == errc::overloaded;
    const build_transaction fail_dataset = [step, why](const records::reader& state) {
      return fail_task(state, *step, why);
    };
    WEIR_AWAIT_RESULT(const auto recorded,
                      commit(is_stall ? record_stall(step->set.id, {why.code, why.message}) : fail_dataset));
    if (is_stall || !recorded || step->step == preparation_step::removing) // no record stops the next attempt
      WEIR_AWAIT_CHECK(back_off(step));
    co_return nothing{};
  }

  /// Ends with errc::changed when a member or the settings of a data set change.
  task<nothing> next_change(const lease_key& key) { return (waiting_for_change_[key] = {}).get_task(); }

  task<nothing> back_off(task_ptr step) {
    const auto key = lease_of(*step);
    const auto wait = planner_.work[step->set.id].retries.next().value_or(step_retries.max);
    WEIR_AWAIT_RESULT(std::ignore, first_of(delay(wait), next_change(key)));
    waiting_for_change_.erase(key);
    planner_.work[step->set.id].started_until.clear();
    co_return nothing{};
  }

  /// Drops the lease of a generation when enough members have its CAR. It needs no worker.
  task<nothing> release_when_copied(lease_key key) {
    planner_.awaiting_copies.insert(key);
    const auto& member = *env().cluster;
    for (retry_schedule retries{step_retries};;) {
      const auto g = newest()->get<generation>({std::get<0>(key), std::get<1>(key) - 1});
      if (!g || !g->value.done())
        break;
      const auto record = [this, &member, &g](const records::reader& state) {
        return register_car(member, state, *parts_.shelf, g->value.piece);
      };
      WEIR_AWAIT_RESULT(const auto registered, commit(record));
      env().commits.report("cannot register a CAR for replication", to_status(registered));
      const auto needed = needed_copies(member, *newest());
      report_outcome("counting the core members", to_status(needed));
      if (!needed) {
        WEIR_AWAIT_CHECK(delay(retries.next().value_or(step_retries.max)));
        continue;
      }
      const cluster::await_copies request{cluster::piece_object(g->value.piece), *needed, copies_timeout};
      WEIR_AWAIT_RESULT(const auto copied,
                        first_of(ask(2 * copies_timeout, member.replication->waiter, request), next_change(key)));
      if (copied || copied.error().code == errc::not_found) // or the CAR is not stored
        break;
      if (copied.error().code != errc::timeout && copied.error().code != errc::changed)
        WEIR_AWAIT_CHECK(delay(retries.next().value_or(step_retries.max)));
    }
    waiting_for_change_.erase(key);
    WEIR_AWAIT_RESULT(const auto dropped, drop_lease(key));
    planner_.awaiting_copies.erase(key);
    mark_workers();
    co_return dropped;
  }

  std::string worker_id(std::size_t index) const {
    const auto own = env().cluster ? newest()->get<cluster::member>(env().cluster->self) : fail(errc::not_found);
    return (own ? own->value.name + "/" : "") + "worker-" + std::to_string(index + 1);
  }

  task<worker_list> list_workers(const request_context& /* c */, const list_workers_request& /* q */) {
    worker_list list;
    for (std::size_t i = 0; parts_.core && i < parts_.workers; ++i)
      if (const auto& step = planner_.workers[i])
        list.workers.push_back(
            {step->worker, step->step, step->set.id, step->planned.index, step->bytes, unix_ms{step->updated.load()}});
      else
        list.workers.push_back({worker_id(i)});
    return list;
  }

  preparation_parts parts_;
  step_planner planner_;
  bool started_ = false;
  std::map<lease_key, task_promise<nothing>> waiting_for_change_;
  cluster::peer_handler list_server_;
  std::optional<source_watcher> sources_; ///< on a core member of a cluster
};

} // namespace preparing

std::shared_ptr<service> make_preparation_service(preparation_parts parts) {
  return std::make_shared<preparing::preparation_service>(std::move(parts));
}

} // namespace weir::datasets
