#include "node/operations/datasets/dataset_details.hpp"

#include "actors/cluster/replication/pins.hpp"
#include "actors/datasets/dataset_cleanup.hpp"
#include "actors/datasets/dataset_records.hpp"
#include "node/operations/datasets/sources.hpp"
#include "storage/datasets/remote_source.hpp"

#include <filesystem>

namespace weir::api {

namespace {

/// An empty folder counts, because that is what a mount point without its disk looks like. A member cannot tell for a
/// source that only other members may read.
bool is_dataset_source_missing(const context& c, const records::reader& state, const dataset& set) {
  if (datasets::is_remote_source(set.path))
    return false;
  if (const auto allowed = allowed_source(c.node->options, set.path);
      !allowed && allowed.error().code == errc::forbidden && cluster::is_clustered(state).value_or(false))
    return false;
  std::error_code code;
  return !std::filesystem::is_directory(set.path, code) || std::filesystem::is_empty(set.path, code);
}

} // namespace

void index_car_view::describe(schema::builder& f) {
  f("dataCid", place.root);
  f("pieceCid", place.piece);
  f("pieceSize", piece_size);
  f("carSize", place.length);
}

void dataset_details::describe(schema::builder& f) {
  schema::describe(f, static_cast<dataset&>(*this));
  f.named("DatasetDetails");
  f("noStore", publication.no_store);
  f("ipns", publication.ipns_name, "The IPNS name of a public data set's index.").omit_empty();
  f("publicationProblem", publication.problem.message, "Why exporting a CAR or publishing the index fails.")
      .omit_empty();
  f("indexCars", index_cars);
  f("preserveMode", options.preserve_mode);
  f("preserveMtime", options.preserve_mtime);
  f("pieceSize", options.piece_size, "Smaller pieces are padded to this size; 0 if none was chosen.");
  f("earlierIndexes", earlier_indexes, "The indexes that rescans have replaced, oldest first. Empty during a scan.");
  f("sourceMissing", source_missing, "The source folder is gone or empty.");
}

result<dataset_details> get_dataset(const context& c, const dataset_request& q) {
  const auto state = c.newest();
  WEIR_TRY(const auto named, visible_dataset(c.who, *state, q.id));
  WEIR_TRY(const auto current, state->get<dataset>(named.id));
  const auto& set = current.value;
  WEIR_TRY(const auto publication, state->find<dataset_publication>(set.id));
  WEIR_TRY(const auto options, datasets::options_of(*state, set.id));
  WEIR_TRY(const auto cars, datasets::index_replicas(*state, set));
  dataset_details found{set, publication ? publication->value : dataset_publication{}, options};
  for (const auto& car : cars)
    found.index_cars.push_back({car});
  found.source_missing = is_dataset_source_missing(c, *state, set);
  if (set.scan == 1 || set.state == dataset_state::active) // a running preparation is read after every CAR
    return found;
  WEIR_TRY(const auto indexes, datasets::indexes_of(*state, set.id));
  for (const auto& index : indexes)
    if (index.cid != set.index)
      found.earlier_indexes.push_back(index.cid);
  return found;
}

} // namespace weir::api
