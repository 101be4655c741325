#pragma once
// The largest files and subfolders of a folder in a collection, for `weir du`.
#include "node/operations/collections/collections.hpp"

namespace weir::api {

struct path_usage {
  std::string path;
  std::uint64_t files = 0, size = 0, old_versions = 0, old_size = 0;
  void describe(schema::builder& f);
};

struct folder_usage {
  path_usage total;
  std::vector<path_usage> folders, files;
  void describe(schema::builder& f);
};

struct folder_usage_request : collection_request {
  std::string path;
  std::uint64_t limit = 10;
  void describe(schema::builder& f);
};

/// Reads each entry and old version below the path once. Its memory does not grow with their number.
task<folder_usage> get_folder_usage(const context& c, const folder_usage_request& q);

} // namespace weir::api
