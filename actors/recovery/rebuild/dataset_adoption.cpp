// The CARs of a data set have no name list, so a data set that the catalog lacks is rebuilt from its index.
#include "actors/model/contents/old_place.hpp"
#include "actors/model/contents/rollup_rules.hpp"
#include "actors/model/datasets/catalog_cars.hpp"
#include "actors/model/datasets/collected_changes.hpp"
#include "actors/model/datasets/dataset_cleanup.hpp"
#include "actors/model/datasets/dataset_options.hpp"
#include "actors/model/datasets/dataset_records.hpp"
#include "actors/model/datasets/replications.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/recovery/rebuild/index_manifests.hpp"
#include "actors/recovery/rebuild/remote_indexes.hpp"
#include "actors/recovery/rebuild/staged_records.hpp"
#include "actors/recovery/rebuild/steps.hpp"
#include "actors/support/or_if_absent.hpp"
#include "actors/support/service/access.hpp"
#include "storage/datasets/discarding_sink.hpp"
#include "storage/pieces/piece_cid.hpp"
#include "storage/pieces/piece_tree.hpp"
#include "storage/records/groups/content_groups.hpp"

#include <algorithm>

namespace weir::recovery {

namespace {

struct found_index {
  const index_car* last = nullptr; ///< has the root
  std::vector<datasets::index_source> cars;
  std::set<cid> pieces{}; ///< of those
};

/// Warm copies are numbered within their set, so those of one provider are compared.
bool was_stored_after(const remote_piece& a, const remote_piece& b) {
  if (a.has_only_warm_copies() && b.has_only_warm_copies())
    for (const auto& copy : a.deals)
      if (const auto other = std::ranges::find(b.deals, copy.provider, &chain_deal::provider); other != b.deals.end())
        return copy.sector > other->sector;
  return a.deals.front().id > b.deals.front().id;
}

/// An index has no date. A rescan only adds CARs, unless it replaces all files of one.
bool is_newer_index(const found_index& a, const found_index& b) {
  const bool extends = std::ranges::includes(a.pieces, b.pieces);
  return extends != std::ranges::includes(b.pieces, a.pieces) ? extends
                                                              : was_stored_after(*a.last->piece, *b.last->piece);
}

class dataset_adopter {
public:
  dataset_adopter(const step_context& c, const std::filesystem::path& folder)
      : c_{c}, lists_{folder / "datasets"}, blocks_{c.pieces, folder}, staged_{c.writer} {}

  status run() {
    WEIR_TRY(auto indexes, find_indexes());
    while (!indexes.empty()) {
      auto newest = indexes.begin();
      for (auto other = indexes.begin(); other != indexes.end(); ++other)
        if (share_a_car(*other, *newest) && is_newer_index(*other, *newest))
          newest = other;
      WEIR_CHECK(adopt(*newest));
      indexes.erase(newest);
    }
    WEIR_TRY(const auto sets, staged_.state().list<dataset>());
    for (auto [set, written] : sets) {
      WEIR_CHECK(end_idle_rescan(set));
      const bool has_waited = set.wait.has_changes();
      if (set.wait.is_open())
        WEIR_CHECK(end_wait(set));
      WEIR_CHECK(keep_replicated(set, has_waited));
    }
    return staged_.commit();
  }

private:
  static bool share_a_car(const found_index& a, const found_index& b) {
    return std::ranges::any_of(a.pieces, [&b](const cid& id) { return b.pieces.contains(id); });
  }

  /// After a missing part, a piece can have a record and no content.
  result<bool> is_unclaimed(const cid& id) const {
    WEIR_TRY(const auto known, staged_.find<piece>(id));
    bool is_free = !known || known->state != piece_state::retired;
    WEIR_CHECK(records::each_set_of_piece(staged_.state(), id, [&is_free](const records::content_set&) -> result<bool> {
      is_free = false;
      return false;
    }));
    return is_free;
  }

  /// A piece that cannot be read is left to `adopt_pieces`.
  result<const index_car*> download(const remote_piece& remote) {
    auto car = blocks_.add(remote);
    if (car || car.error().code != errc::unreachable)
      return car;
    return static_cast<const index_car*>(nullptr);
  }

  /// A small CAR is padded for its deals after the index has named its piece.
  void find_padded_piece(datasets::index_source& car) const {
    const auto root = piece_root(car.piece);
    const auto named_size = car.piece_size;
    for (auto size = named_size; root && valid_piece_size(size) && !c_.is_stored(car.piece); size *= 2)
      if (const auto padded = piece_cid_v1(extended_to({*root, named_size, 0}, size).root); c_.is_stored(padded)) {
        car.piece = padded;
        car.piece_size = size;
      }
  }

  result<std::vector<found_index>> find_indexes() {
    std::vector<const remote_piece*> unclaimed;
    for (const auto& [id, remote] : c_.pieces.all()) {
      WEIR_TRY(const bool is_free, is_unclaimed(id));
      if (is_free)
        unclaimed.push_back(&remote);
      if (is_free && remote.part.exists() && !c_.history.includes(remote.part.lineage, remote.part.through))
        has_other_history_ = true;
    }
    // Indexes share blocks, and a block is taken from the first CAR that has it.
    std::ranges::sort(unclaimed, std::greater{}, [](const remote_piece* p) {
      return std::pair{p->deals.front().id, p->deals.front().sector};
    });
    std::vector<const index_car*> cars;
    for (const auto* remote : unclaimed) {
      WEIR_TRY(const auto* car, download(*remote));
      if (car != nullptr)
        cars.push_back(car);
    }
    std::vector<found_index> found;
    for (const auto* car : cars) {
      datasets::index_cache cache;
      datasets::index_reader reader{blocks_, cache, car->root};
      const auto top = reader.find("");
      if (!top)
        continue;
      found_index index{car, reader.sources(*top).value_or({})};
      for (auto& source : index.cars) { // only the root folder names pieces
        find_padded_piece(source);
        index.pieces.insert(valid_piece_size(source.piece_size) ? source.piece : cid{});
      }
      if (!index.pieces.empty() && !index.pieces.contains(cid{}))
        found.push_back(std::move(index));
    }
    return found;
  }

  dataset new_dataset(const found_index& index) const {
    dataset set;
    set.id = make_uuid();
    set.owner = operator_owner;
    const auto root = index.last->root.text();
    set.name = "recovered-" + root.substr(root.size() - std::min<std::size_t>(root.size(), 12));
    set.created = c_.chain.time;
    set.deal_size = std::max(index.last->piece->padded_size, datasets::min_deal_size);
    for (const auto& car : index.cars)
      set.deal_size = std::max(set.deal_size, car.piece_size);
    return set;
  }

  /// Whether the index can be from a scan after the catalog's. Any user can store a DAG that imitates a plain one.
  result<bool> continues(const dataset& set, const found_index& index) const {
    if (set.state == dataset_state::removed || rebuilt_.contains(set.id) || has_other_history_
        || index.last->piece->kind != piece_kind::encrypted)
      return false;
    WEIR_TRY(const auto places, places_of(staged_.state(), set.index_content));
    return !c_.is_stored(places.parts)
           || !was_stored_after(c_.pieces.all().at(places.parts.back().piece), *index.last->piece);
  }

  /// The recorded data set that has the index or some of its CARs, or else a new one. Nothing if the index is not used.
  result<std::optional<dataset>> dataset_of(const found_index& index) const {
    WEIR_TRY(const auto sets, staged_.state().list<dataset>());
    for (const auto& set : sets) // a missing part had the places of its CARs
      if (set.value.index == index.last->root && set.value.state != dataset_state::removed)
        return rebuilt_.contains(set.value.id) ? std::nullopt : std::optional{set.value};
    std::set<std::string> holders;
    for (const auto& id : index.pieces) {
      WEIR_TRY(const bool is_free, is_unclaimed(id));
      WEIR_TRY(const auto cars, datasets::cars_named(staged_.state(), id));
      if (!is_free)
        holders.insert(cars.empty() ? std::string{} : cars.front().dataset);
    }
    if (holders.empty()) {
      auto made = new_dataset(index);
      WEIR_CHECK(datasets::complete_request(made));
      return std::optional{std::move(made)};
    }
    WEIR_TRY(auto known, staged_.find<dataset>(*holders.begin()));
    WEIR_TRY(const bool is_later, known&& holders.size() == 1 ? continues(*known, index) : false);
    return is_later ? std::move(known) : std::nullopt;
  }

  /// A new index reuses the CARs of an earlier one that have not changed.
  status download_recorded_indexes(const dataset& set) {
    WEIR_TRY(const auto indexes, datasets::indexes_of(staged_.state(), set.id));
    for (const auto& earlier : indexes) {
      WEIR_TRY(const auto places, places_of(staged_.state(), earlier.id));
      for (const auto& at : places.parts)
        if (at.part + 1 < at.parts && c_.is_stored(at.piece))
          WEIR_CHECK(download(c_.pieces.all().at(at.piece)));
    }
    return {};
  }

  status adopt(const found_index& index) {
    WEIR_TRY(auto set, dataset_of(index));
    if (!set)
      return {};
    c_.chain.progress("Rebuilding the data set " + set->name);
    WEIR_CHECK(download_recorded_indexes(*set));
    WEIR_TRY(const auto recorded, datasets::generations_of(staged_.state(), set->id));
    set->scan += recorded.empty() ? 0 : 1;
    std::vector<generation> cars;
    for (const auto& source : index.cars) {
      const auto known = std::ranges::find(recorded, source.piece, [](const auto& g) { return g.value.piece; });
      cars.push_back(known != recorded.end() ? known->value
                                             : generation{.dataset = set->id,
                                                          .index = set->next_generation++,
                                                          .root = source.car,
                                                          .piece = source.piece,
                                                          .piece_size = source.piece_size});
    }
    WEIR_CHECK(make_folder(lists_, 0700));
    WEIR_CHECK(make_folder(lists_ / set->id, 0700));
    blocks_.begin_reading(*index.last);
    datasets::index_cache cache;
    datasets::index_reader reader{blocks_, cache, index.last->root};
    WEIR_TRY(const auto top, reader.find(""));
    WEIR_CHECK(reader.sources(top)); // a long list has blocks of its own
    if (auto written = write_manifests(reader, lists_ / set->id, *set, cars); !written) {
      if (written.error().code != errc::not_found && written.error().code != errc::malformed)
        return written;
      c_.found.warn("unreadable-index", "Piece " + index.last->piece->id.text()
                                            + " has the index of a data set, which cannot be used: "
                                            + written.error().message + " Its pieces are kept.");
      return {};
    }
    std::vector<generation> all;
    for (const auto& [g, written] : recorded)
      if (!g.done())
        staged_.erase(g);
      else if (set->wait.has_car(g.index) && !index.pieces.contains(g.piece) && !c_.is_stored(g.piece))
        WEIR_CHECK(forget_waiting_car(g)); // a later rescan has replaced it
      else
        all.push_back(g);
    set->generated = static_cast<std::uint32_t>(all.size());
    for (auto& car : cars)
      if (car.content.value.empty()) {
        WEIR_CHECK(add_car(*set, car));
        all.push_back(car);
      }
    if (set->wait.index && set->index != index.last->root)
      WEIR_CHECK(forget_waiting_content(set->index_content));
    set->wait = {};
    set->index_is_current = false;
    // A manifest that is missing has a warning of its own.
    if (auto listed = write_path_list(reader, lists_ / set->id, *set, all);
        !listed && listed.error().code != errc::not_found)
      return listed;
    WEIR_TRY(const bool with_modes, has_modes(reader, top));
    return add_index(*std::move(set), *index.last, with_modes);
  }

  /// The first entry that is not a link decides.
  static result<bool> has_modes(datasets::index_reader& index, const datasets::index_entry& top) {
    bool found = false;
    WEIR_CHECK(index.list(top, {}, false, [&found](const datasets::index_entry& entry) {
      found = entry.attributes.mode.has_value();
      return entry.kind == datasets::entry_kind::symlink;
    }));
    return found;
  }

  /// Keeps a content that a provider has after all.
  status forget_waiting_content(const content_id& id) {
    WEIR_TRY(auto record, staged_.find<content>(id));
    WEIR_TRY(const auto places, places_of(staged_.state(), id));
    if (!record || c_.is_stored(places.parts))
      return {};
    record->local = false;
    reach(*record, content_state::removed, c_.chain.head, c_.chain.time);
    return staged_.put(*record);
  }

  status forget_waiting_car(const generation& car) {
    staged_.erase(car);
    return car.done() ? forget_waiting_content(car.content) : status{};
  }

  /// A node that is off at night writes its catalog and begins its rescan at the same start. If that rescan had found
  /// no change yet, the data set is that of the scan before.
  status end_idle_rescan(dataset& set) {
    if (set.state != dataset_state::active || !set.index_is_current || set.generations != set.generated)
      return {};
    WEIR_TRY(auto cars, datasets::catalog_cars_of(staged_.state(), set, set.scan + 1));
    auto entries = datasets::catalog::open(lists_ / set.id, std::move(cars));
    datasets::discarding_sink nowhere;
    const auto totals =
        entries ? datasets::write_index(*entries, nowhere, datasets::index_block_target, [] { return status{}; })
                : entries.error();
    if (!totals) // a list that is missing has a warning of its own
      return {};
    set.files = totals->files;
    set.bytes = set.bytes_generated = totals->bytes;
    set.scanned = true;
    set.needs_comparison = false;
    set.state = dataset_state::completed;
    return staged_.put(set);
  }

  /// Changes that waited in the catalog were bought after it, or were only on the lost node. In that case the data set
  /// returns to the index before them.
  status end_wait(dataset& set) {
    WEIR_TRY(const auto index, places_of(staged_.state(), set.index_content));
    WEIR_TRY(const auto cars, datasets::waiting_cars(staged_.state(), set));
    const bool is_bought = set.wait.index && c_.is_stored(index.parts);
    for (const auto& car : cars)
      if (!is_bought && !c_.is_stored(car.piece)) {
        WEIR_CHECK(forget_waiting_car(car));
        --set.generations;
        set.generated -= car.done() ? 1 : 0;
        set.index_is_current = false;
      }
    if (set.wait.index)
      WEIR_CHECK(forget_waiting_content(set.index_content));
    set.wait = {};
    return staged_.put(set);
  }

  /// After a missing part, a piece's deals can belong to a content that has lost its place. They are adopted from the
  /// chain again, for the rebuilt content.
  status forget_unplaced_content(const cid& piece_id) {
    WEIR_TRY(const auto deals, deals_of_piece(staged_.state(), piece_id));
    for (const auto& d : deals) {
      WEIR_TRY(const auto at, staged_.find<placement>({d.content, 0}));
      WEIR_TRY(auto unplaced, staged_.find<content>(d.content));
      if (at || !unplaced)
        continue;
      staged_.erase(d);
      unplaced->local = false;
      reach(*unplaced, content_state::removed, c_.chain.head, c_.chain.time);
      WEIR_CHECK(staged_.put(*unplaced));
    }
    return {};
  }

  /// Records the piece if necessary, and the content's place in it.
  status place(placement& at, std::uint64_t piece_size) {
    WEIR_CHECK(forget_unplaced_content(at.piece));
    WEIR_TRY(auto record, staged_.find<piece>(at.piece));
    if (!record) {
      const remote_piece absent{at.piece, piece_size, {}, piece_kind::unreadable, at.root};
      record = record_of_remote_piece(c_, c_.is_stored(at.piece) ? c_.pieces.all().at(at.piece) : absent);
      WEIR_CHECK(staged_.put(*record));
    }
    if (at.length == 0)
      at.length = record->file_size();
    return staged_.put(at);
  }

  status add_content(const dataset& set, content made, const cid& piece_id, bool is_index) {
    WEIR_TRY(const auto in, staged_.state().get<piece>(piece_id));
    made.owner = set.owner;
    made.copies = 0;
    made.local = false;
    made.terms.own = true;
    made.created_at = c_.chain.head;
    made.created = c_.chain.time;
    made.encryption = in.value.encrypted ? encryption_choice::on : encryption_choice::inherit;
    for (const auto state : {content_state::stored, content_state::packed})
      reach(made, state, made.created_at, made.created);
    WEIR_CHECK(staged_.put(made));
    WEIR_CHECK(staged_.put(dataset_content{made.id, set.id, is_index}));
    return staged_.commit_if_full();
  }

  status add_car(dataset& set, generation& car) {
    car.content = datasets::content_id_for(set.id, car.piece);
    placement at{car.content, 0, 1, car.piece, 0, 0, 0, car.root};
    WEIR_CHECK(place(at, car.piece_size));
    car.car_size = at.length;
    ++set.generated;
    WEIR_CHECK(staged_.put(car));
    // The record of such a piece lacks what is needed to decrypt it, so the recovery has to be repeated.
    if (c_.is_stored(car.piece) && c_.pieces.all().at(car.piece).kind == piece_kind::unreadable)
      c_.found.unknown.push_back({car.piece, 1, c_.pieces.all().at(car.piece).problem});
    const content made{.id = car.content,
                       .name = set.name + "/" + std::to_string(car.index) + ".car",
                       .cid = car.root,
                       .size = car.bytes,
                       .dag_size = car.car_size,
                       .files = car.files};
    return add_content(set, made, car.piece, false);
  }

  status add_index(dataset set, const index_car& last, bool with_modes) {
    const auto& used = blocks_.used();
    set.index = last.root;
    set.index_content = datasets::content_id_for(set.id, set.index);
    const auto parts = static_cast<std::uint32_t>(used.cars.size());
    for (std::uint32_t i = 0; i < parts; ++i) {
      const auto& car = *used.cars[parts - 1 - i];
      placement at{set.index_content, i, parts, car.piece->id, 0, 0, car.size, car.root};
      WEIR_CHECK(place(at, car.piece->padded_size));
    }
    const content made{set.index_content, {}, set.name + "/index", set.index, used.size, used.size, used.blocks.size()};
    WEIR_CHECK(add_content(set, made, last.piece->id, true));
    WEIR_TRY(auto options, datasets::options_of(staged_.state(), set.id));
    options.encryption = last.piece->kind == piece_kind::encrypted ? encryption_choice::on : encryption_choice::off;
    options.preserve_mode |= with_modes;
    WEIR_CHECK(staged_.put(options));
    set.generations = set.generated;
    set.scanned = true;
    set.state = dataset_state::completed;
    set.problem = {};
    rebuilt_.insert(set.id);
    c_.found.rebuilt_datasets.push_back(set.name);
    WEIR_CHECK(staged_.put(dataset_name{set.name, set.id}));
    return staged_.put(set);
  }

  /// A replication with the copies that providers have. Nothing unless the deals of the index are newer than the
  /// catalog: otherwise the owner has ended the replication.
  result<std::optional<replication>> infer_replication(const dataset& set, std::span<const datasets::replica> cars) {
    const auto& index_piece = cars.back().place.piece;
    WEIR_TRY(const auto deals, staged_.state().keys<records::piece_deals>(index_piece));
    if (!c_.is_stored(index_piece) || (!deals.empty() && !rebuilt_.contains(set.id)))
      return std::optional<replication>{};
    replication made{make_uuid(), set.owner, c_.chain.time, set.id};
    for (const auto& car : cars)
      if (c_.is_stored(car.place.piece)) {
        const auto holders = c_.pieces.providers().ranked(c_.pieces.all().at(car.place.piece).deals);
        made.min_replicas = std::max(made.min_replicas, static_cast<std::uint32_t>(holders.size()));
      }
    const auto& stored_index = c_.pieces.all().at(index_piece);
    made.verified = stored_index.deals.front().verified;
    made.storage = stored_index.has_only_warm_copies() ? storage_choice::warm : storage_choice::inherit;
    WEIR_TRY(const auto tenant, staged_.find<ffs::instance>(ffs::instance_of(set.owner)));
    made.client = tenant ? tenant->wallet : address{};
    WEIR_CHECK(staged_.put(made));
    WEIR_CHECK(staged_.put(replication_limits{.replication = made.id, .allow_padding = true})); // it was paid before
    c_.found.warn("rebuilt-dataset", "The catalog lacks the replication of the data set " + set.name
                                         + ". A new one keeps " + std::to_string(made.min_replicas)
                                         + " copies with any providers. Change it with `weir rep update`.");
    return std::optional{std::move(made)};
  }

  /// Gives the CARs a target before their deals are adopted, so that those count for it and are not bought again.
  status keep_replicated(const dataset& set, bool has_waited) {
    // A part may be missing.
    WEIR_TRY(const auto cars, or_if_absent(datasets::dataset_replicas(staged_.state(), set), {}));
    if (set.state == dataset_state::removed || cars.empty() || !cars.back().is_index)
      return {};
    const auto recorded = datasets::find_replication(staged_.state(), set.id);
    if (recorded ? !rebuilt_.contains(set.id) && !has_waited : recorded.error().code != errc::not_found)
      return recorded ? status{} : recorded.error();
    WEIR_TRY(const auto kept, recorded ? std::optional{recorded->value} : infer_replication(set, cars));
    for (const auto& car : cars) {
      WEIR_TRY(auto record, staged_.find<content>(car.place.content));
      if (!kept || !record || !record->terms.round.empty() || record->state == content_state::removed)
        continue;
      record->copies = kept->min_replicas;
      record->terms.round = std::string{datasets::replication_round} + kept->id;
      record->terms.warm = kept->storage == storage_choice::warm;
      WEIR_CHECK(staged_.put(*record));
      WEIR_CHECK(staged_.commit_if_full());
    }
    return {};
  }

  const step_context& c_;
  std::filesystem::path lists_;
  remote_indexes blocks_;
  staged_records staged_;
  std::set<std::string> rebuilt_;
  bool has_other_history_ = false; ///< an index does not say which history wrote it
};

} // namespace

status adopt_datasets(const step_context& c, const std::filesystem::path& folder) {
  return dataset_adopter{c, folder}.run();
}

} // namespace weir::recovery
