#include "actors/datasets/car_regeneration.hpp"

#include "actors/datasets/car_files.hpp"
#include "actors/datasets/car_supplier.hpp"
#include "actors/datasets/list_exchange.hpp"
#include "actors/datasets/source_cars.hpp"
#include "actors/model/datasets/catalog_cars.hpp"
#include "actors/model/datasets/dataset_cleanup.hpp"
#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/datasets/dataset_options.hpp"
#include "actors/model/datasets/dataset_records.hpp"
#include "actors/model/datasets/downloaded_cars.hpp"
#include "actors/model/datasets/replication_tables.hpp"
#include "actors/model/replicas/replicas.hpp"
#include "actors/store/holdings/disk_account.hpp"
#include "actors/store/holdings/pieces/car_states.hpp"
#include "actors/store/piece_reader/provider_sources.hpp"
#include "messages/support/log.hpp"
#include "storage/datasets/discarding_sink.hpp"

#include <algorithm>

namespace weir::datasets {

namespace regeneration {

status regenerate_files(const task_environment& env, const car_owner& owner, const piece& p,
                        const interruption& check) {
  WEIR_TRY(const auto generations, generations_of(*env.d.look(), owner.set.id));
  const auto g = std::ranges::find(generations, owner.car.id, [](const auto& row) { return row.value.content; });
  if (g == generations.end())
    return fail(errc::not_found, "The data set no longer has this CAR.", owner.set.name);
  WEIR_CHECK(fetch_list(env.d, env.folder, owner.set.id, g->value.manifest));
  WEIR_TRY(auto remote, open_remote_source(env.backends.get(), owner.set.path));
  if (remote)
    remote->check_cancelled = check;
  const auto progress = [&check](std::uint64_t) { return check(); };
  generation_options options{owner.set.path, env.folder / owner.set.id, false, progress, std::move(remote)};
  WEIR_CHECK(fetch_list(env.d, env.folder, owner.set.id, owner.set.path_list));
  options.moved = find_moved_files(options.lists, owner.set.path_list, g->value.manifest);
  return regenerate_from_source(g->value.manifest, std::move(options), p, env.shelf->path_for(p), piece_keys_of(env.d));
}

/// An index describes the CARs up to some scan. Which scan that was is found by trying, newest first.
status regenerate_index(const task_environment& env, const car_owner& owner, const piece& p,
                        const interruption& check) {
  const auto& set = owner.set;
  WEIR_TRY(auto cars, generated_cars(env, set.id, set.scan + 1));
  while (!cars.empty()) {
    WEIR_TRY(const auto trial, measure_dataset_index(env, set, cars, check));
    if (trial.root == owner.car.cid)
      break;
    std::erase_if(cars, [scan = cars.back().scan](const catalog_car& car) { return car.scan == scan; });
  }
  if (!cars.empty()) {
    WEIR_TRY(auto encryptor, index_encryptor(env, set, check));
    car_series series{*env.shelf, set.max_size, p.padded_size, std::move(encryptor)};
    WEIR_CHECK(write_dataset_index(env, set, std::move(cars), series, check));
    WEIR_TRY(const auto written, series.finish());
    if (std::ranges::find(written, p.cid, &stored_car::piece) != written.end())
      return env.shelf->put_up(p.cid, true);
  }
  return fail(errc::changed, "The data set's file lists no longer give this index.", p.cid.text());
}

result<bool> has_remote_copy(const task_environment& env, const records::reader& state, const cid& piece_id) {
  WEIR_TRY(const auto providers, sources_of(state, piece_id));
  WEIR_TRY(const auto deals, deals_of_piece(state, piece_id));
  WEIR_TRY(const bool is_generated, is_generated_car(state, piece_id));
  if (is_generated && std::ranges::any_of(deals, has_downloaded))
    return true;
  const auto& cluster = env.d.cluster;
  if (!providers.empty() || !cluster)
    return !providers.empty();
  WEIR_TRY(const auto holders, cluster::holders_of(*cluster, state, cluster::piece_object(piece_id)));
  return std::ranges::any_of(holders, [&cluster](const cluster::member& m) { return m.id != cluster->self; });
}

/// Returns whether the piece's file is intact afterwards.
result<bool> verify_or_regenerate(const task_environment& env, const piece& p, bool regenerate,
                                  const interruption& check) {
  auto intact = verify_car_once(env.shelf->path_for(p), p, check, piece_keys_of(env.d));
  if (intact ? *intact : intact.error().code != errc::not_found)
    return intact;
  if (!regenerate)
    return false;
  const auto made = regenerate_car(env, p, check);
  return made || is_skippable(made.error()) ? result<bool>{made.ok()} : made.error();
}

} // namespace regeneration

result<std::vector<car_owner>> owners_of_car(const records::reader& state, const cid& piece_id) {
  std::vector<car_owner> owners;
  WEIR_TRY(const auto cars, cars_named(state, piece_id));
  for (const auto& car : cars) {
    WEIR_TRY(const auto set, state.find<dataset>(car.dataset));
    WEIR_TRY(const auto c, state.get<content>(car.place.content));
    WEIR_TRY(const auto mark, state.get<dataset_content>(car.place.content));
    if (set)
      owners.push_back({set->value, c.value, mark.value.is_index});
  }
  return owners;
}

result<std::vector<catalog_car>> generated_cars(const task_environment& env, const std::string& dataset_id,
                                                std::uint32_t before_scan) {
  const auto state = env.d.look();
  WEIR_TRY(const auto set, state->get<dataset>(dataset_id));
  WEIR_TRY(auto cars, catalog_cars_of(*state, set.value, before_scan));
  for (const auto& car : cars)
    WEIR_CHECK(fetch_list(env.d, env.folder, dataset_id, car.manifest));
  return cars;
}

result<bool> is_stored_elsewhere(const task_environment& env, const cid& piece_id) {
  return regeneration::has_remote_copy(env, *env.d.look(), piece_id);
}

result<written_index> measure_dataset_index(const task_environment& env, const dataset& set,
                                            std::vector<catalog_car> cars, const interruption& check) {
  discarding_sink nowhere;
  return write_dataset_index(env, set, std::move(cars), nowhere, check);
}

result<written_index> write_dataset_index(const task_environment& env, const dataset& set,
                                          std::vector<catalog_car> cars, block_sink& sink, const interruption& check) {
  WEIR_TRY(const auto options, options_of(*env.d.look(), set.id));
  WEIR_TRY(auto entries, catalog::open(env.folder / set.id, std::move(cars)));
  // The fraction of a remote object's mtime is taken from its ETag.
  const auto precision = is_remote_source(set.path) ? mtime_precision::seconds : mtime_precision::nanoseconds;
  return write_index(entries, sink, std::min<std::uint64_t>(index_block_target, set.max_size / 4), check,
                     options.preserve_mtime ? precision : mtime_precision::omitted);
}

result<stored_car> store_generated_car(const task_environment& env, const dataset_options& options,
                                       const std::filesystem::path& file, const generated_car& made,
                                       std::uint64_t min_piece, const std::optional<release_permit>& discard,
                                       const interruption& check) {
  const auto& car = made.car;
  const auto lists = made.is_empty ? std::filesystem::path{} : env.folder / options.dataset;
  if (discard && !made.is_empty)
    save_outline(env.shelf->ledger().disk(), lists, made, file);
  if (options.is_encrypted()) {
    const auto encryptor = car_encryptor::create(env.d, *env.shelf, check);
    if (encryptor)
      return encryptor->store(file, car, min_piece, !discard, lists);
    (void)remove_file(file);
    return encryptor.error();
  }
  if (!discard)
    return store_car(*env.shelf, file, car, min_piece);
  WEIR_CHECK(remove_file(file));
  return describe_car(car, min_piece);
}

result<std::optional<car_encryptor>> index_encryptor(const task_environment& env, const dataset& set,
                                                     const interruption& check) {
  const auto state = env.d.look();
  WEIR_TRY(const auto options, options_of(*state, set.id));
  if (!options.is_encrypted())
    return std::optional<car_encryptor>{};
  WEIR_TRY(auto encryptor, car_encryptor::create(env.d, *env.shelf, check));
  WEIR_TRY(const auto indexes, indexes_of(*state, set.id));
  for (const auto& index : indexes)
    WEIR_CHECK(encryptor.reuse_pieces_of(*state, index.id));
  return std::optional{std::move(encryptor)};
}

status regenerate_from_source(const cid& manifest, generation_options options, const piece& p,
                              const std::filesystem::path& target, const piece_keys& keys) {
  options.any_version = true;
  const auto file = unfinished_car_path(target.parent_path());
  WEIR_TRY(const auto made, generate_car(manifest, file, options));
  if (p.encrypted)
    return install_encrypted_car(file, p, keys, target,
                                 [&] { return options.progress ? options.progress(made.car.size) : status{}; });
  if (describe_car(made.car, p.padded_size).piece != p.cid) {
    WEIR_CHECK(remove_file(file));
    return fail(errc::changed, "The source has changed, and no longer gives this piece.", p.cid.text());
  }
  return install_car(file, p.padded_size, target);
}

status regenerate_car(const task_environment& env, const piece& p, const interruption& check) {
  const auto claim = env.shelf->claim(p.cid);
  WEIR_TRY(const auto room, env.shelf->ledger().disk().reserve(disk_use::repair, p.payload_size));
  WEIR_TRY(const auto owners, owners_of_car(*env.d.look(), p.cid));
  status made = fail(errc::not_found, "No data set has a source for this CAR.", p.cid.text());
  for (std::size_t i = 0; i < owners.size() && !made; ++i)
    made = owners[i].is_index ? regeneration::regenerate_index(env, owners[i], p, check)
                              : regeneration::regenerate_files(env, owners[i], p, check);
  if (made)
    spdlog::info("piece {}: its CAR was generated again", p.cid.text());
  return made;
}

result<build_transaction> regenerate_recorded_car(const task_environment& env, const cid& piece_id,
                                                  const interruption& check) {
  WEIR_TRY(const auto p, env.d.look()->get<piece>(piece_id));
  WEIR_CHECK(regenerate_car(env, p.value, check));
  return build_transaction{[](const records::reader&) { return transaction_builder{}; }};
}

result<bool> ensure_stored_car(const task_environment& env, const piece& p, bool restore) {
  const interruption check = [&env] { return *env.d.stopping ? status{fail(errc::cancelled)} : status{}; };
  WEIR_TRY(const bool intact, regeneration::verify_or_regenerate(env, p, false, check));
  const bool damaged = !intact && env.shelf->has_file(p.cid);
  WEIR_TRY(const bool has_source, has_car_source(*env.d.look(), p.cid));
  if (intact || !(damaged || restore) || has_source)
    return intact;
  const auto made = regenerate_car(env, p, check);
  if (made || !damaged || made.error().code == errc::cancelled)
    return made ? result<bool>{true} : made.error();
  return fail(errc::corrupt,
              "The local file of the CAR is damaged and could not be generated again: " + made.error().message
                  + " Run `weir store check --repair` to get it from a provider.",
              p.cid.text());
}

result<std::vector<catalog_car>> review_earlier_cars(const task_environment& env, const dataset& set,
                                                     const scan_options& source, const interruption& check) {
  WEIR_TRY(auto cars, generated_cars(env, set.id, set.scan));
  WEIR_TRY(const auto publication, env.d.look()->find<dataset_publication>(set.id));
  const bool no_store = publication && publication->value.no_store;
  for (auto& car : cars) {
    WEIR_CHECK(check());
    if (car.is_path_list())
      continue;
    WEIR_TRY(const bool is_remote, regeneration::has_remote_copy(env, *env.d.look(), car.piece));
    if (is_remote)
      continue;
    WEIR_TRY(const auto p, env.d.look()->get<piece>(car.piece));
    WEIR_TRY(const bool is_local, regeneration::verify_or_regenerate(env, p.value, !no_store, check));
    WEIR_TRY(const auto exported, env.d.look()->find<exported_car>({set.id, car.piece}));
    car.lost = !is_local;
    car.exported = exported.has_value();
  }
  if (!no_store || std::ranges::none_of(cars, &catalog_car::lost))
    return cars;
  // Without stored CARs, the source is the copy for as long as it is unchanged.
  auto whole_source = source;
  whole_source.is_excluded = nullptr;
  WEIR_TRY(auto walk, scanner::open(whole_source, {}, cars));
  WEIR_TRY(const auto outdated, walk.outdated_cars(check));
  for (std::size_t i = 0; i < cars.size(); ++i)
    cars[i].lost = cars[i].lost && outdated.contains(i);
  return cars;
}

} // namespace weir::datasets
