#pragma once
// Searches the present and former paths of a collection, as a plain function of the records.
#include "actors/collections/version_reads.hpp"

namespace weir::collections {

struct path_match {
  std::string path;
  found_version file;     ///< the newest one that is kept
  std::string renamed_to; ///< the present path of a file that was renamed
  bool is_present = false;
  unix_ms removed{}; ///< when the path was deleted; 0 if it is present, or if that is not recorded
};

struct path_matches {
  std::vector<path_match> found;
  std::string next; ///< `after` for the next page; empty on the last
};

/// `query.search` is a pattern as for the files of a data set. A page can be short and still have a next one.
result<path_matches> find_paths(const records::reader& state, const collection_id& id, const list_query& query);

} // namespace weir::collections
