#pragma once
// Reads the index of a data set on the retriever's thread, so that an offloaded index comes from providers.
#include "messages/actors/datasets.hpp"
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

using file_sources = std::vector<datasets::index_source>;
/// Returns the sources of each path, which are empty unless it is a file.
task<std::vector<file_sources>> find_dataset_sources(const context& c, const dataset& set,
                                                     const std::vector<std::string>& paths);

using file_parts = std::vector<std::shared_ptr<part_read>>;

/// Opens whole files that are read one after the other, and links their parts so that they are retrieved together.
class part_sequence {
public:
  explicit part_sequence(std::string set) : set_{std::move(set)} {}
  /// No part that it has returned may be in use.
  result<file_parts> open(const records::reader& state, const file_sources& sources);

private:
  std::string set_;
  cid car_, piece_; ///< of the last part
  std::weak_ptr<part_read> last_;
};

} // namespace weir::api
