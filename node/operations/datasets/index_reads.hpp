#pragma once
// Reads the index of a data set on the retriever's thread, so that an offloaded index comes from providers.
#include "node/operations/datasets/preparations.hpp"
#include "storage/datasets/index_reader.hpp"

namespace weir::api {

struct dataset_path_request : dataset_request {
  std::string path;
  void describe(schema::builder& f) {
    dataset_request::describe(f);
    f("path", path, "A path inside the data set. The default is its root.");
  }
};

struct resolved_path {
  dataset set;
  datasets::index_entry entry;
  std::vector<datasets::index_source> sources;
};

task<resolved_path> resolve_dataset_path(const context& c, const dataset_path_request& q);

/// Lists what is below the folder at any depth and comes after the path `after`. A page of less than `limit` entries is
/// the last one.
task<std::vector<resolved_path>> list_dataset_tree(const context& c, const resolved_path& folder,
                                                   const std::string& after, std::size_t limit);

} // namespace weir::api
