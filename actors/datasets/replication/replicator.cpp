#include "actors/datasets/replication/replicator.hpp"

#include "actors/datasets/replication/car_folder.hpp"
#include "actors/datasets/replication/index_retirement.hpp"
#include "actors/datasets/replication/replication_pass.hpp"
#include "actors/datasets/replication/url_checker.hpp"
#include "actors/model/datasets/collected_changes.hpp"
#include "actors/support/service/gate_wakeups.hpp"
#include "storage/support/crash_point.hpp"

namespace weir::datasets {

namespace replicating {

class replicator : public service {
public:
  replicator(car_supplier_actor supplier, deal_policy policy, std::shared_ptr<const dataset_backends> backends)
      : service{with_gate_notifications({.events = kinds(), .parallel = 16, .contents = content_events::per_set})},
        supplier_{std::move(supplier)}, policy_{std::move(policy)}, backends_{std::move(backends)} {}

private:
  static constexpr std::string_view files_key = "files of ";
  static constexpr std::string_view indexes_key = "indexes of ";
  /// A review of held indexes reads every piece, so the events of this time share one.
  static constexpr std::chrono::milliseconds index_review_delay{1000};

  /// The CARs of the last listing that have no record yet.
  struct pending_files {
    std::set<std::string> paths;
    std::uint32_t number = 0; ///< of the next record
  };

  static std::vector<event_kind> kinds() {
    using enum event_kind;
    return {replication_created, replication_changed, replication_progress, replication_removed, dataset_changed,
            dataset_progress,    dataset_completed,   dataset_published,    dataset_removed,     content_problem,
            deal_intended,       deal_proposed,       deal_rejected,        deal_activated,      deal_active,
            deal_failed,         deal_slashed,        deal_expired,         deal_unhealthy,      deal_checked,
            content_packed,      deal_reverted,       deal_published,       dataset_failed};
  }

  status start(const records::reader& state) override {
    WEIR_CHECK(state.each<deal>([this](const stored<deal>& d) { urls_.note_deal(d.value); }));
    return state.each<replication>([this](const stored<replication>& r) {
      if (!r.value.single_deal || r.value.state == replication_state::active)
        mark(r.value.id);
    });
  }

  void wake_held_indexes() {
    for (const auto& [dataset_id, held] : held_indexes_)
      mark_at(std::string{indexes_key} + dataset_id, unix_ms{now().value + index_review_delay.count()});
  }

  void on_notification(const notification& /* change */) override { wake_held_indexes(); }

  /// A held index also depends on the catalog, the backups and the proofs, so any commit may release it.
  void on_tick(epoch /* now */) override {
    if (const auto head = newest()->at(); std::exchange(revision_at_tick_, head) != head)
      for (const auto& [dataset_id, held] : held_indexes_)
        mark(std::string{indexes_key} + dataset_id);
  }

  void on_event(const event& e) override {
    wake_held_indexes();
    const auto state = newest();
    const auto kind = to_string(e.kind);
    std::string id;
    content_id changed;
    if (kind.starts_with("replication.")) {
      id = e.subject;
    } else if (kind.starts_with("dataset.")) {
      id = by_dataset_.contains(e.subject) ? by_dataset_[e.subject] : "";
    } else if (const auto c = state->get<content>(content_id{e.subject})) {
      id = replication_of(c->value.terms.round);
      changed = c->value.id;
    } else if (const auto d = state->get<deal>(deal_uuid{e.subject})) {
      urls_.note_deal(d->value);
      // Deals of an earlier replication count for the present one.
      const auto of = state->get<content>(d->value.content);
      id = replication_of(of && !of->value.terms.round.empty() ? of->value.terms.round : d->value.round);
      changed = d->value.content;
    }
    if (const auto known = memory_.find(id); known != memory_.end()) {
      auto& memory = known->second;
      if (e.kind == event_kind::replication_changed || e.kind == event_kind::replication_removed)
        memory.settings.clear();
      if (!changed.value.empty())
        memory.marked.insert(changed);
      if (e.kind == event_kind::dataset_published)
        memory.marked.insert(memory.unhosted.begin(), memory.unhosted.end());
    }
    if (!id.empty())
      mark(id);
  }

  task<nothing> reconcile(const std::string& key) override {
    if (key.starts_with(url_checker::item_prefix))
      return urls_.check(key);
    if (key.starts_with(indexes_key))
      return review_indexes(key.substr(indexes_key.size()));
    return key.starts_with(files_key) ? inspect_next(key.substr(files_key.size())) : update_terms(key);
  }

  task<nothing> update_terms(std::string id) {
    const auto r = newest()->get<replication>(id);
    if (r && !r->value.path.empty() && !r->value.inspected)
      mark(std::string{files_key} + id); // an item of its own, so that deals are counted while a file is read
    else if (r && !r->value.dataset.empty() && r->value.state != replication_state::removed)
      by_dataset_[r->value.dataset] = id;
    if (r && r->value.state != replication_state::removed)
      WEIR_AWAIT_CHECK(urls_.examine_prefix(r->value));
    else
      urls_.forget(id);
    if (r && !r->value.single_deal && memory_[id].settings.empty())
      WEIR_AWAIT_CHECK(read_all_cars(id));
    const auto build = [this, id](const records::reader& state) {
      return run_replication_pass(
          {state, policy_, *backends_, current_epoch(), now(), urls_.is_own_prefix(id), urls_.problem_of(id)}, id,
          memory_[id]);
    };
    WEIR_AWAIT_RESULT(const auto committed, commit(build));
    crash_point("replication.passed");
    if (r && std::exchange(memory_[id].has_earlier_indexes, false))
      mark(std::string{indexes_key} + r->value.dataset);
    if (const auto after = newest()->get<replication>(id); !committed || !after || after->value.single_deal)
      memory_.erase(id);
    if (r && committed)
      mark_end_of_wait(r->value);
    co_return committed;
  }

  void mark_end_of_wait(const replication& r) {
    const auto set = newest()->get<dataset>(r.dataset);
    if (!set || !set->value.wait.is_open() || set->value.state == dataset_state::removed
        || is_scan_ending_wait(set->value))
      return;
    mark_at(r.id, set->value.wait.until);
    if (set->value.wait.until_epoch != no_epoch)
      mark_at(r.id, set->value.wait.until_epoch);
  }

  task<nothing> review_indexes(std::string dataset_id) {
    auto& held = held_indexes_[dataset_id];
    const auto read = [state = newest(), archive = env().archive, dataset_id] {
      return survey_indexes(*state, *archive, dataset_id);
    };
    WEIR_AWAIT(const auto survey, run_blocking(pool_lane::read, read));
    const auto build = [&](const records::reader& state) { return retire_earlier_indexes(env(), state, survey, held); };
    WEIR_AWAIT_CHECK(commit(build));
    if (held.empty())
      held_indexes_.erase(dataset_id);
    co_return nothing{};
  }

  /// The first pass for some settings reads every CAR, so it runs on the pool, only to fill the memory.
  task<nothing> read_all_cars(std::string id) {
    const auto read = [id, state = newest(), policy = policy_, backends = backends_, at = current_epoch(), time = now(),
                       is_own_prefix = urls_.is_own_prefix(id)]() -> result<replication_memory> {
      replication_memory memory;
      WEIR_CHECK(run_replication_pass({*state, policy, *backends, at, time, is_own_prefix}, id, memory));
      return memory;
    };
    WEIR_AWAIT(auto memory, run_blocking(pool_lane::read, read));
    memory.marked.merge(memory_[id].marked); // these have changed meanwhile, and any CAR may have been exported
    memory.marked.insert(memory.unhosted.begin(), memory.unhosted.end());
    memory_[id] = std::move(memory);
    co_return nothing{};
  }

  /// The folder is listed at first, and again when those files are recorded, for any that came meanwhile.
  task<nothing> list_files(replication r) {
    WEIR_AWAIT_RESULT(auto missing, run_blocking(pool_lane::transfer, [r] { return list_car_folder(r); }));
    if (!missing && is_interruption(missing.error()))
      co_return missing.error();
    auto& pending = files_[r.id] = {};
    const auto note = [&](const stored<replication_car>& car) {
      pending.number = car.value.number + 1;
      if (missing)
        missing->cars.erase(car.value.path);
    };
    WEIR_CO_CHECK(newest()->each<replication_car>(note, {records::encode_prefix(r.id), {}}));
    if (missing)
      pending.paths = missing->cars;
    WEIR_AWAIT_CHECK(
        commit([id = r.id, missing](const records::reader& state) { return record_listing(state, id, missing); }));
    co_return nothing{};
  }

  task<nothing> inspect_next(const std::string& id) {
    WEIR_TRY(const auto r, newest()->find<replication>(id));
    if (!r || r->value.inspected || r->value.state != replication_state::active) {
      files_.erase(id);
      return nothing{};
    }
    auto& pending = files_[id];
    if (pending.paths.empty())
      return list_files(r->value);
    return inspect(r->value, pending.number++, pending.paths.extract(pending.paths.begin()).value());
  }

  task<nothing> inspect(replication r, std::uint32_t number, std::string path) {
    WEIR_AWAIT_RESULT(const auto car, ask(supply_timeout, supplier_, inspect_car{path, r.piece_size}));
    if (*env().stopping)
      co_return fail(errc::shutting_down);
    crash_point("replication.inspected");
    const auto build = [this, id = r.id, number, path, car](const records::reader& state) {
      return record_car_file(state, id, number, path, car, current_epoch());
    };
    WEIR_AWAIT_RESULT(const auto committed, commit(build));
    if (!newest()->get<replication_car>({r.id, number}))
      files_.erase(r.id);
    co_return committed;
  }

  /// Whether the error says nothing about the folder.
  bool is_interruption(const error& e) const { return *env().stopping || e.code == errc::overloaded; }

  bool is_settled(const std::string& key) const override {
    const auto r = newest()->get<replication>(key);
    return !r || !r->value.single_deal || r->value.state != replication_state::active;
  }

  car_supplier_actor supplier_;
  deal_policy policy_;
  std::shared_ptr<const dataset_backends> backends_;
  url_checker urls_{*this, backends_};
  std::map<std::string, std::string> by_dataset_;
  std::map<std::string, replication_memory> memory_;
  std::map<std::string, pending_files> files_;
  std::map<std::string, std::set<content_id>> held_indexes_; ///< by data set
  revision revision_at_tick_;
};

} // namespace replicating

std::shared_ptr<service> make_replicator(car_supplier_actor supplier, deal_policy policy,
                                         std::shared_ptr<const dataset_backends> backends) {
  return std::make_shared<replicating::replicator>(std::move(supplier), std::move(policy), std::move(backends));
}

} // namespace weir::datasets
