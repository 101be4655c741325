#pragma once
// Removes a file or a folder from a collection for good, with all its versions.
#include "actors/collections/requests.hpp"

namespace weir {
class service;
}

namespace weir::collections {

struct forgotten_paths {
  std::uint64_t files = 0, old_versions = 0, size = 0;
  std::vector<std::string> other_paths;
  void describe(schema::builder& f);
};

/// Removes nothing if a version is locked (errc::forbidden). errc::not_found if the path has no version.
struct forget_request : collection_request {
  using response = forgotten_paths;
  std::string path;
  content_id content;
  bool dry_run = false;
  void describe(schema::builder& f);
};

void serve_path_removal(service& s);

} // namespace weir::collections
