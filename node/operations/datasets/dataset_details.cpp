#include "node/operations/datasets/dataset_details.hpp"

#include "actors/model/datasets/collected_changes.hpp"
#include "actors/model/datasets/dataset_cleanup.hpp"
#include "actors/model/datasets/piece_lists.hpp"
#include "actors/model/datasets/replaced_contents.hpp"
#include "actors/model/verdict/safe_scans.hpp"
#include "actors/model/warm/dataset_storage.hpp"
#include "node/operations/core/evidence.hpp"

namespace weir::api {

namespace {

result<dataset_details> read_dataset_details(const snapshot& state, const std::string& id,
                                             const archive_context* archive, const chain_evidence& chain) {
  WEIR_TRY(const auto set, assessed_dataset::of(*state, id, chain));
  WEIR_TRY(const auto publication, state->find<dataset_publication>(set.id));
  WEIR_TRY(const auto options, datasets::options_of(*state, set.id));
  WEIR_TRY(const auto cars, datasets::index_replicas(*state, set));
  dataset_details found{set, publication ? publication->value : dataset_publication{}, options};
  for (const auto& car : cars)
    found.index_cars.push_back({car});
  WEIR_TRY(const auto lists, datasets::piece_lists_of(*state, set.id));
  for (const auto& list : lists)
    found.piece_lists.push_back(list.path());
  WEIR_TRY(const auto waiting, datasets::waiting_cars(*state, set));
  if (set.wait.has_changes()) {
    found.waiting = {.until = set.wait.until, .until_epoch = set.wait.until_epoch};
    for (const auto& car : waiting) {
      found.waiting->files += car.files;
      found.waiting->bytes += car.bytes;
    }
  }
  WEIR_TRY(found.storage, datasets::storage_of(*state, archive, set));
  assessor judge{*state, chain};
  WEIR_TRY(const auto safe, datasets::newest_safe_scan(*state, judge, set));
  if (safe)
    found.safe_scan = {safe->cid, safe->created, safe->id == set.index_content};
  if (set.scan == 1 || set.state == dataset_state::active) // a running preparation is read after every CAR
    return found;
  WEIR_TRY(const auto indexes, datasets::indexes_of(*state, set.id));
  for (const auto& index : indexes)
    if (index.cid != set.index)
      found.earlier_indexes.push_back(index.cid);
  WEIR_TRY(const auto pruned, datasets::pruned_cars_of(*state, set.id));
  found.pruned_cars = pruned.size();
  return found;
}

} // namespace

void index_car_view::describe(schema::builder& f) {
  f("dataCid", place.root);
  f("pieceCid", place.piece);
  f("pieceSize", piece_size);
  f("carSize", place.length);
}

void waiting_changes_view::describe(schema::builder& f) {
  f.named("WaitingChanges");
  f("files", files, "With new bytes. 0 if only the index waits, as after renames or a large change.");
  f("bytes", bytes);
  f("until", until, "When they are bought at the latest, by the node's clock.");
  f("untilEpoch", until_epoch, "The same by the chain. The earlier of the two counts.");
}

void safe_scan_view::describe(schema::builder& f) {
  f.named("SafeScan");
  f("index", index);
  f("time", time, "When that index was first written.");
  f("current", is_current, "No later scan has found a change.");
}

void dataset_details::describe(schema::builder& f) {
  assessed_dataset::describe(f);
  f.named("DatasetDetails");
  f("noStore", publication.no_store);
  f("ipns", publication.ipns_name, "The IPNS name of a public data set's index.").omit_empty();
  f("publicationProblem", publication.problem.message, "Why exporting a CAR or publishing the index fails.")
      .omit_empty();
  f("indexCars", index_cars);
  f("preserveMode", options.preserve_mode);
  f("preserveMtime", options.preserve_mtime);
  f("pieceSize", options.piece_size, "Smaller pieces are padded to this size; 0 if none was chosen.");
  f("encryption", options.encryption, "With `on`, providers and exports get only ciphertext.");
  f("earlierIndexes", earlier_indexes, "The indexes that rescans have replaced, oldest first. Empty during a scan.");
  f("sourceMissing", source_missing, "The source folder is gone or empty.");
  f("pieceLists", piece_lists, "The paths of the piece lists that the pieces listener serves to anyone.");
  f("waiting", waiting, "The small changes that a rescan job has collected. No provider has them yet.").omit_empty();
  f("storage", storage, "The kind of copies that it has, or that a replication would make.");
  f("exclude", options.exclude, "The patterns of the paths that its scans leave out.");
  f("deleteExcluded", options.deletes_excluded);
  f("ignoreCtime", options.ignores_ctime);
  f("safeScan", safe_scan, "The newest scan whose index and CARs are all safe.").omit_empty();
  f("prunedCars", pruned_cars, "CARs that it no longer needs, and that are not given up yet.");
}

task<dataset_details> get_dataset(const context& c, const get_dataset_request& q) {
  const auto state = c.newest();
  WEIR_CO_TRY(const auto set, visible_dataset(c.who, *state, q.id));
  const auto read = [state, id = set.id, archive = c.node->actors.archive, chain = evidence_for(c)] {
    return read_dataset_details(state, id, archive.get(), chain);
  };
  WEIR_AWAIT(auto details, c.run_blocking(pool_lane::read, read));
  WEIR_AWAIT(details.source_missing, c.ask(datasets::source_missing_request{set.path}));
  co_return details;
}

} // namespace weir::api
