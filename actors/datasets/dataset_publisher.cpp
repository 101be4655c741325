#include "actors/datasets/dataset_publisher.hpp"

#include "actors/ipfs/public_roots.hpp"
#include "actors/ipfs/routing/name_service.hpp"
#include "actors/replication/reconciler.hpp"
#include "actors/replication/replications.hpp"
#include "actors/support/request.hpp"

namespace weir {

namespace datasets::publishing {

constexpr std::uint32_t name_lifetime_s = 48 * 3600, name_ttl_s = 300;

std::string key_label(const std::string& dataset_id) {
  return "dataset-" + dataset_id;
}

/// The public root ends with the content of the index.
result<transaction_builder> forget(const records::reader& state, const std::string& id) {
  transaction_builder t;
  WEIR_TRY(const auto publication, state.find<dataset_publication>(id));
  WEIR_TRY(const auto key, state.find<ipns_key>(key_label(id)));
  WEIR_TRY(const auto record, state.find<ipns_record>(key ? key->value.name : ""));
  if (publication)
    t.remove(*publication);
  if (key)
    t.remove(*key).say(event_kind::name_key_removed, key->value.name, {}, {{"label", key->value.label}});
  if (record)
    routing::remove_name(t, *record);
  WEIR_CHECK(state.each<exported_car>([&t](const stored<exported_car>& car) { t.erase(car.value); },
                                      {records::encode_prefix(id), {}}));
  return t;
}

/// Each pass does one step, and marks the data set again.
class dataset_publisher : public reconciler {
public:
  dataset_publisher(std::shared_ptr<piece_shelf> shelf, car_supplier_actor supplier, routing::record_signer sign,
                    std::shared_ptr<const dataset_backends> backends)
      : reconciler{"dataset_publisher",
                   {event_kind::dataset_progress, event_kind::dataset_completed, event_kind::dataset_removed}},
        shelf_{std::move(shelf)}, supplier_{std::move(supplier)}, sign_{std::move(sign)}, backends_{
                                                                                              std::move(backends)} {}

private:
  using change = std::function<status(const records::reader&, dataset_publication&, transaction_builder&)>;

  status start(const records::reader& state) override {
    WEIR_CHECK(
        state.each<dataset_publication>([this](const stored<dataset_publication>& p) { mark(p.value.dataset); }));
    return state.each<dataset>([this](const stored<dataset>& set) { mark(set.value.id); });
  }

  void on_event(const event& e) override {
    if (e.kind != event_kind::dataset_progress || backends_->export_car)
      mark(e.subject);
  }

  status reconcile(const std::string& id, const done_function& done) override {
    const auto state = domain_.look();
    WEIR_TRY(const auto found, state->find<dataset>(id));
    WEIR_TRY(const auto row, state->find<dataset_publication>(id));
    const auto publication = row ? row->value : dataset_publication{};
    if (!found || found->value.state == dataset_state::removed)
      return withdraw(id, publication, done);
    const auto& set = found->value;
    if (set.is_public && publication.announced != set.index)
      return announce(set, publication, done);
    WEIR_TRY(const auto cars, dataset_replicas(*state, set));
    for (std::size_t i = 0; backends_->export_car && i < cars.size(); ++i) {
      WEIR_TRY(const auto exported, state->find<exported_car>({id, cars[i].place.piece}));
      if (!exported)
        return export_car(set, cars[i], done);
    }
    if (backends_->pin_index && publication.pinned != set.index)
      return pin(set, publication.pinned, cars, done);
    done({});
    return {};
  }

  /// Commits the outcome of a step. A failure becomes the publication's problem, and the step is tried again.
  status record(const dataset& set, const status& outcome, change apply, const done_function& done) {
    if (*domain_.stopping)
      return fail(errc::shutting_down);
    const auto build = [set, outcome,
                        apply = std::move(apply)](const records::reader& newest) -> result<transaction_builder> {
      transaction_builder t;
      WEIR_TRY(const auto before, newest.find<dataset_publication>(set.id));
      auto after = before ? before->value : dataset_publication{};
      if (!outcome && after.problem.message == outcome.error().message)
        return t;
      after.dataset = set.id;
      after.problem = outcome ? problem{} : problem{outcome.error().code, outcome.error().message};
      if (outcome)
        WEIR_CHECK(apply(newest, after, t));
      records::facts facts{{"name", set.name}};
      if (!outcome)
        facts.emplace_back("message", after.problem.message);
      t.put(after).say(event_kind::dataset_published, set.id, set.owner, std::move(facts));
      return t;
    };
    return commit(build, [this, id = set.id, outcome, done](const status& committed) {
      if (outcome && committed)
        mark(id);
      done(outcome ? committed : outcome);
    });
  }

  status announce(const dataset& set, const dataset_publication& publication, const done_function& done) {
    const auto name = publication.ipns_name.empty() ? backends_->create_name() : publication.ipns_name;
    const auto apply = [this, set, name](const records::reader& state, dataset_publication& p,
                                         transaction_builder& t) -> status {
      const auto time = domain_.world.wall();
      WEIR_CHECK(add_public_root(state, {set.index, set.owner, set.index_content, true, time}, t));
      if (std::exchange(p.ipns_name, *name).empty())
        t.put(ipns_key{key_label(set.id), *name, time})
            .say(event_kind::name_key_created, *name, {}, {{"label", key_label(set.id)}});
      p.announced = set.index;
      WEIR_TRY(const auto key, state.find<ipns_key>(key_label(set.id)));
      WEIR_TRY(const auto before, state.find<ipns_record>(*name));
      const auto record = sign_({*name,
                                 "/ipfs/" + set.index.text(),
                                 before ? before->value.sequence + 1 : 0,
                                 unix_ms{time.value + std::int64_t{1000} * name_lifetime_s},
                                 name_ttl_s,
                                 name_lifetime_s,
                                 {}});
      if (record)
        routing::store_name(t, before, *record);
      else if (key)
        return record.error();
      else
        p.ipns_name.clear(); // the operator has deleted the key
      return {};
    };
    return record(set, name ? status{} : name.error(), apply, done);
  }

  status export_car(const dataset& set, const replica& car, const done_function& done) {
    const auto write = [this, set, car, done](const result<supplied_car>& file) {
      const auto size = download_size(car.place.length, car.piece_size);
      const auto written =
          file ? backends_->export_car(car.place.root.text() + ".car", {file->path, size}) : file.error();
      const auto apply = [row = exported_car{set.id, car.place.piece}](auto&, auto&, transaction_builder& t) {
        t.put(row);
        return status{};
      };
      (void)record(set, written, apply, done);
    };
    request_by(
        self_, supplier_, supply_timeout, [write](const supplied_car& file) { write(file); },
        [write](const caf::error& e) { write(from_caf(e)); }, supply_car{car.place.piece});
    return {};
  }

  status pin(const dataset& set, const cid& previous, const std::vector<replica>& cars, const done_function& done) {
    std::vector<file_prefix> files;
    for (const auto& car : cars)
      if (car.is_index)
        files.push_back({shelf_->path_of(car.place.piece).string(), car.place.length});
    const auto apply = [index = set.index](auto&, dataset_publication& p, auto&) {
      p.pinned = index;
      return status{};
    };
    return record(set, backends_->pin_index(files, set.index, previous), apply, done);
  }

  status withdraw(const std::string& id, const dataset_publication& publication, const done_function& done) {
    const auto build = [id](const records::reader& newest) { return forget(newest, id); };
    return commit(build, [this, publication, done](status outcome) {
      if (outcome && !publication.ipns_name.empty())
        outcome = backends_->remove_name(publication.ipns_name);
      if (outcome && !publication.pinned.empty() && backends_->pin_index)
        outcome = backends_->pin_index({}, {}, publication.pinned);
      done(outcome);
    });
  }

  std::shared_ptr<piece_shelf> shelf_;
  car_supplier_actor supplier_;
  routing::record_signer sign_;
  std::shared_ptr<const dataset_backends> backends_;
};

} // namespace datasets::publishing

reconciler_actor spawn_dataset_publisher(caf::actor_system& system, domain d, std::shared_ptr<piece_shelf> shelf,
                                         car_supplier_actor supplier, routing::record_signer sign,
                                         std::shared_ptr<const dataset_backends> backends) {
  auto logic = std::make_shared<datasets::publishing::dataset_publisher>(std::move(shelf), std::move(supplier),
                                                                         std::move(sign), std::move(backends));
  return datasets::reconciler::spawn(system, std::move(d), std::move(logic), true);
}

} // namespace weir
