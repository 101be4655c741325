#include "actors/datasets/replication/dataset_publisher.hpp"

#include "actors/datasets/car_files.hpp"
#include "actors/ipfs/routing/name_service.hpp"
#include "actors/model/datasets/dataset_options.hpp"
#include "actors/model/datasets/replications.hpp"
#include "actors/model/ipfs/public_roots.hpp"
#include "actors/store/holdings/local_store_requests.hpp"
#include "actors/store/holdings/pieces/car_states.hpp"
#include "actors/store/holdings/pieces/plain_packs.hpp"
#include "storage/support/crash_point.hpp"
#include "storage/support/file.hpp"

#include <mutex>

namespace weir::datasets {

namespace publishing {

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

/// Generates the outer CAR of an encrypted piece from the plain one at `pack`.
status write_exported_car(const domain& d, const piece& p, const std::string& pack, const file_prefix& to) {
  const auto check = [&d] { return *d.stopping ? status{fail(errc::cancelled, "The node is stopping.")} : status{}; };
  WEIR_TRY(const auto outer, open_outer_car(pack, p, piece_keys_of(d), check));
  const auto& [path, size] = to;
  auto written = write_outer_car(outer, size, path);
  if (!written && written.error().code == errc::corrupt)
    note_car_state(pack, false); // the supplier generates it again for the next attempt
  return written;
}

/// Each pass does one step, and marks the data set again.
class dataset_publisher : public service {
public:
  dataset_publisher(std::shared_ptr<piece_shelf> shelf, car_supplier_actor supplier, routing::record_signer sign,
                    std::shared_ptr<const dataset_backends> backends)
      : service{{.events = {event_kind::dataset_progress, event_kind::dataset_completed, event_kind::dataset_removed,
                            event_kind::dataset_changed}}},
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
    if (e.kind != event_kind::dataset_progress || backends_->export_car || postponed_.contains(e.subject))
      mark(e.subject);
  }

  task<nothing> reconcile(const std::string& id) override {
    const auto state = newest();
    WEIR_TRY(const auto found, state->find<dataset>(id));
    WEIR_TRY(const auto row, state->find<dataset_publication>(id));
    const auto publication = row ? row->value : dataset_publication{};
    postponed_.erase(id);
    if (!found || found->value.state == dataset_state::removed)
      return withdraw(id, publication);
    const auto& set = found->value;
    if (set.wait.has_changes()) // the next rescan may replace them, and no reader would find them at a provider
      postponed_.insert(id);
    if (set.is_public && publication.announced != set.index && !set.wait.index)
      return announce(set, publication.ipns_name);
    WEIR_TRY(auto cars, dataset_replicas(*state, set));
    std::erase_if(cars,
                  [&set](const replica& car) { return car.is_index ? set.wait.index : set.wait.has_car(car.index); });
    for (std::size_t i = 0; backends_->export_car && i < cars.size(); ++i) {
      WEIR_TRY(const auto exported, state->find<exported_car>({id, cars[i].place.piece}));
      if (!exported)
        return export_car(set, cars[i]);
    }
    WEIR_TRY(const auto options, options_of(*state, id));
    // The IPFS node would announce the index, which has every name.
    if (backends_->pin_index && !options.is_encrypted() && publication.pinned != set.index && !set.wait.index)
      return pin(set, publication.pinned, cars);
    return nothing{};
  }

  /// Commits the outcome of a step. A failure becomes the publication's problem, and the step is tried again.
  task<nothing> record(dataset set, status outcome, change apply) {
    if (*env().stopping)
      co_return fail(errc::shutting_down);
    crash_point("publication.step");
    const auto build = [&set, &outcome, &apply](const records::reader& newest) -> result<transaction_builder> {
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
    WEIR_AWAIT_CHECK(commit(build));
    if (outcome)
      mark(set.id);
    co_return to_result(outcome);
  }

  task<nothing> announce(dataset set, result<std::string> name) {
    if (name->empty()) {
      WEIR_AWAIT_RESULT(name, run_blocking(pool_lane::file, backends_->create_name));
    }
    const auto apply = [this, set, name](const records::reader& state, dataset_publication& p,
                                         transaction_builder& t) -> status {
      const auto time = now();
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
    WEIR_AWAIT_CHECK(record(set, to_status(name), apply));
    co_return nothing{};
  }

  /// A stored CAR can be offloaded before its export. The claim keeps its file, and the export reports a failure.
  task<std::shared_ptr<const void>> restore_if_offloaded(cid id) {
    const auto p = newest()->get<piece>(id);
    WEIR_CO_TRY(const bool has_source, has_car_source(*newest(), id));
    if (!p || p->value.local || has_source)
      co_return std::shared_ptr<const void>{};
    WEIR_AWAIT(auto claim, run_blocking(pool_lane::transfer, [shelf = shelf_, id] {
                 return result<std::shared_ptr<const void>>{shelf->claim(id)};
               }));
    WEIR_AWAIT_RESULT(std::ignore, ask(restore_piece{id}));
    co_return claim;
  }

  task<nothing> export_car(dataset set, replica car) {
    WEIR_AWAIT(const auto claim, restore_if_offloaded(car.place.piece));
    WEIR_AWAIT_RESULT(const auto file, ask(supply_timeout, supplier_, supply_car{car.place.piece}));
    WEIR_CO_TRY(const auto row_of_piece, newest()->get<piece>(car.place.piece));
    const auto write = [d = env(), shelf = shelf_, backends = backends_, car, p = row_of_piece.value,
                        file]() -> status {
      static std::mutex destination; // an export of an earlier term as leader may still write the same file
      const std::lock_guard lock{destination};
      const auto size = download_size(car.place.length, car.piece_size);
      if (!file)
        return file.error();
      const auto name = car.place.root.text() + ".car";
      if (!p.encrypted)
        return backends->export_car(name, {file->path, size});
      const auto outer = unfinished_car_path(*shelf);
      WEIR_CHECK(write_exported_car(d, p, file->path, {outer.string(), size}));
      auto exported = backends->export_car(name, {outer.string(), size});
      (void)remove_file(outer);
      return exported;
    };
    WEIR_AWAIT_RESULT(const auto written, run_blocking(pool_lane::transfer, write));
    const auto apply = [row = exported_car{set.id, car.place.piece}](auto&, auto&, transaction_builder& t) {
      t.put(row);
      return status{};
    };
    WEIR_AWAIT_CHECK(record(set, to_status(written), apply));
    co_return nothing{};
  }

  task<nothing> pin(dataset set, cid previous, std::vector<replica> cars) {
    std::vector<file_prefix> files;
    for (const auto& car : cars)
      if (car.is_index)
        files.push_back({shelf_->path_of(car.place.piece).string(), car.place.length});
    WEIR_AWAIT_RESULT(const auto pinned, run_blocking(pool_lane::transfer, std::bind_front(backends_->pin_index, files,
                                                                                           set.index, previous)));
    const auto apply = [index = set.index](auto&, dataset_publication& p, auto&) {
      p.pinned = index;
      return status{};
    };
    WEIR_AWAIT_CHECK(record(set, to_status(pinned), apply));
    co_return nothing{};
  }

  task<nothing> withdraw(std::string id, dataset_publication publication) {
    WEIR_AWAIT_CHECK(commit([id](const records::reader& state) { return forget(state, id); }));
    const auto remove = [backends = backends_, publication]() -> status {
      if (!publication.ipns_name.empty())
        WEIR_CHECK(backends->remove_name(publication.ipns_name));
      return publication.pinned.empty() || !backends->pin_index ? status{}
                                                                : backends->pin_index({}, {}, publication.pinned);
    };
    WEIR_AWAIT_CHECK(run_blocking(pool_lane::transfer, remove));
    co_return nothing{};
  }

  std::shared_ptr<piece_shelf> shelf_;
  car_supplier_actor supplier_;
  routing::record_signer sign_;
  std::set<std::string> postponed_; ///< the data sets with changes whose purchase waits
  std::shared_ptr<const dataset_backends> backends_;
};

} // namespace publishing

std::shared_ptr<service> make_dataset_publisher(std::shared_ptr<piece_shelf> shelf, car_supplier_actor supplier,
                                                routing::record_signer sign,
                                                std::shared_ptr<const dataset_backends> backends) {
  return std::make_shared<publishing::dataset_publisher>(std::move(shelf), std::move(supplier), std::move(sign),
                                                         std::move(backends));
}

} // namespace weir::datasets
