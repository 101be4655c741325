#include "actors/replication/replicator.hpp"

#include "actors/replication/car_folder.hpp"
#include "actors/replication/reconciler.hpp"
#include "actors/replication/replication_pass.hpp"
#include "actors/support/request.hpp"
#include "actors/support/subscription.hpp"

namespace weir {

namespace datasets::replicating {

class replicator : public reconciler {
public:
  replicator(car_supplier_actor supplier, deal_policy policy, std::shared_ptr<const dataset_backends> backends)
      : reconciler{"replicator", kinds(), 16}, supplier_{std::move(supplier)}, policy_{std::move(policy)},
        backends_{std::move(backends)} {}

private:
  static constexpr std::string_view files_key = "files of ";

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
            content_packed,      deal_reverted};
  }

  status start(const records::reader& state) override {
    return state.each<replication>([this](const stored<replication>& r) {
      if (!r.value.single_deal || r.value.state == replication_state::active)
        mark(r.value.id);
    });
  }

  void on_event(const event& e) override {
    const auto state = domain_.look();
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
      // Deals of an earlier replication count for the present one.
      const auto of = state->get<content>(d->value.content);
      id = replication_of(of && !of->value.terms.round.empty() ? of->value.terms.round : d->value.round);
      changed = d->value.content;
    }
    if (const auto known = memory_.find(id); known != memory_.end()) {
      auto& memory = known->second;
      if (!changed.value.empty())
        memory.marked.insert(changed);
      if (e.kind == event_kind::dataset_published)
        memory.marked.insert(memory.unhosted.begin(), memory.unhosted.end());
    }
    if (!id.empty())
      mark(id);
  }

  status reconcile(const std::string& key, const done_function& done) override {
    if (key.starts_with(files_key))
      return inspect_next(key.substr(files_key.size()), done);
    if (const auto r = domain_.look()->get<replication>(key); r && !r->value.path.empty() && !r->value.inspected)
      mark(std::string{files_key} + key); // an item of its own, so that deals are counted while a file is read
    else if (r && !r->value.dataset.empty() && r->value.state != replication_state::removed)
      by_dataset_[r->value.dataset] = key;
    const auto build = [this, key](const records::reader& newest) {
      return run_replication_pass({newest, policy_, *backends_, domain_.clock->now(), domain_.world.wall()}, key,
                                  memory_[key]);
    };
    return commit(build, [this, key, done](const status& committed) {
      if (const auto r = domain_.look()->get<replication>(key); !committed || !r || r->value.single_deal)
        memory_.erase(key);
      done(committed);
    });
  }

  /// The folder is listed at first, and again when those files are recorded, for any that came meanwhile.
  status list_files(const records::reader& state, const replication& r, const done_function& done) {
    auto missing = list_car_folder(r);
    auto& pending = files_[r.id] = {};
    const auto note = [&](const stored<replication_car>& car) {
      pending.number = car.value.number + 1;
      if (missing)
        missing->cars.erase(car.value.path);
    };
    WEIR_CHECK(state.each<replication_car>(note, {records::encode_prefix(r.id), {}}));
    if (missing)
      pending.paths = missing->cars;
    return commit([id = r.id, missing](const records::reader& newest) { return record_listing(newest, id, missing); },
                  done);
  }

  status inspect_next(const std::string& id, const done_function& done) {
    const auto state = domain_.look();
    WEIR_TRY(const auto r, state->find<replication>(id));
    if (!r || r->value.inspected || r->value.state != replication_state::active) {
      files_.erase(id);
      done({});
      return {};
    }
    auto& pending = files_[id];
    if (pending.paths.empty())
      return list_files(*state, r->value, done);
    const auto path = pending.paths.extract(pending.paths.begin()).value();
    const auto record = [this, id, number = pending.number++, path, done](const result<inspected_car>& car) {
      if (*domain_.stopping)
        return;
      const auto build = [this, id, number, path, car](const records::reader& newest) {
        return record_car_file(newest, id, number, path, car, domain_.clock->now());
      };
      (void)commit(build, [this, id, number, done](const status& committed) {
        if (!domain_.look()->get<replication_car>({id, number}))
          files_.erase(id);
        done(committed);
      });
    };
    request_by(
        self_, supplier_, supply_timeout, [record](const inspected_car& car) { record(car); },
        [record](const caf::error& e) { record(from_caf(e)); }, inspect_car{path, r->value.piece_size});
    return {};
  }

  bool is_settled(const std::string& key) const override {
    const auto r = domain_.look()->get<replication>(key);
    return !r || !r->value.single_deal || r->value.state != replication_state::active;
  }

  car_supplier_actor supplier_;
  deal_policy policy_;
  std::shared_ptr<const dataset_backends> backends_;
  std::map<std::string, std::string> by_dataset_;
  std::map<std::string, replication_memory> memory_;
  std::map<std::string, pending_files> files_;
};

} // namespace datasets::replicating

reconciler_actor spawn_replicator(caf::actor_system& system, domain d, car_supplier_actor supplier, deal_policy policy,
                                  std::shared_ptr<const dataset_backends> backends) {
  auto logic =
      std::make_shared<datasets::replicating::replicator>(std::move(supplier), std::move(policy), std::move(backends));
  return datasets::reconciler::spawn(system, std::move(d), std::move(logic), true);
}

} // namespace weir
