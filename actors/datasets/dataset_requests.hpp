#pragma once
// The requests of the service `datasets`, and how its records are shown.
#include "actors/model/datasets/dataset_options.hpp"
#include "actors/support/schema/records.hpp"
#include "actors/support/service/directory.hpp"
#include "actors/support/service/service_id.hpp"
#include "messages/actors/datasets.hpp"

namespace weir::service_ids {
inline constexpr service_id datasets{"datasets", actor_placement::leased};
} // namespace weir::service_ids

namespace weir::schema {

WEIR_SCHEMA_TYPE(dataset_state)
WEIR_SCHEMA_TYPE(preparation_step)

void describe(builder& f, dataset& d);
void describe(builder& f, worker_status& w);
void describe(builder& f, worker_list& list);

} // namespace weir::schema

namespace weir::datasets {

/// By id, name or the CID of one of its indexes. errc::not_found, also for another owner's. For the CID of an earlier
/// index, `index` and `index_content` of the result are that one's.
result<dataset> visible_dataset(const caller& who, const records::reader& state, const std::string& id);

struct dataset_request {
  std::string id;
  void describe(schema::builder& f) { f("id", id, "The data set's name or id."); }
};

struct new_dataset_request {
  static constexpr auto service = service_ids::datasets;
  using response = dataset;
  dataset wanted;
  bool no_store = false;
  dataset_options options;
  std::optional<bool> preserve_mode; ///< replaces that of `options`; the default is true
  void describe(schema::builder& f);
};

struct change_dataset_request : dataset_request {
  static constexpr auto service = service_ids::datasets;
  using response = dataset;
  std::string state;
  bool skip_unreadable = false;
  void describe(schema::builder& f) {
    dataset_request::describe(f);
    f("state", state, "Pause, or resume after a pause or a failure.").one_of("active paused").required();
    f("skipUnreadable", skip_unreadable, "From now on, leave out paths that cannot be read.");
  }
};

struct remove_dataset_request : dataset_request {
  static constexpr auto service = service_ids::datasets;
  using response = nothing;
};

struct rescan_dataset_request : dataset_request {
  static constexpr auto service = service_ids::datasets;
  using response = dataset;
  bool forget_lost = false;
  bool drops_vanished = false, allow_empty = false;
  std::uint64_t max_wait = 0; ///< the seconds for which small changes are collected; only a job sets it
  std::optional<std::vector<std::string>> exclude;
  std::optional<bool> deletes_excluded, ignores_ctime;
  void describe(schema::builder& f) {
    dataset_request::describe(f);
    f("forgetLost", forget_lost,
      "Give up the CARs that are neither intact on the node nor with a provider. Their files leave the index unless "
      "the source still has them.");
    f("delete", drops_vanished, "Drop the paths that the source no longer has from the new index. Their CARs stay.");
    f("allowEmpty", allow_empty, "Let `delete` mirror a folder that has no files left.");
    f("exclude", exclude, "From now on, leave out the paths that match these patterns. They replace the saved ones.");
    f("deleteExcluded", deletes_excluded, "From now on, let `delete` also drop the paths that are excluded.");
    f("ignoreCtime", ignores_ctime, "From now on, take a file with the same size and mtime as unchanged.");
  }
};

struct move_dataset_request : dataset_request {
  static constexpr auto service = service_ids::datasets;
  using response = dataset;
  std::string path;

  void describe(schema::builder& f) {
    dataset_request::describe(f);
    f("path", path, "The new place: a folder under a --reference-root of the node, or s3://BUCKET/PREFIX.").required();
  }
};

struct prune_dataset_request : dataset_request {
  static constexpr auto service = service_ids::datasets;
  using response = dataset;
};

struct flush_dataset_request : dataset_request {
  static constexpr auto service = service_ids::datasets;
  using response = nothing;
};

/// The workers that this node runs; none without the role core.
struct list_workers_request {
  static constexpr auto service = service_ids::datasets;
  using response = worker_list;
  static void describe(schema::builder& /* f */) {}
};

/// Whether the source folder of a data set is gone or empty.
struct source_missing_request {
  static constexpr auto service = service_ids::datasets;
  using response = bool;
  std::string path;
};

} // namespace weir::datasets
