#pragma once
// Compares a folder with a collection, and decides what `weir sync` sends, copies and deletes.
#include "node/cli/context.hpp"
#include "node/cli/tree_walk.hpp"
#include "storage/import/ignore_rules.hpp"

#include <optional>

namespace weir::cli::folder_sync {

struct sync_target {
  std::string route;     ///< empty for a collection that does not exist yet
  std::string folder;    ///< in the collection; empty, or with a slash at its end
  bool has_modes = true; ///< false for a node of an earlier release, which stores neither modes nor links
  bool keeps_versions = false;
};

struct planned_file {
  found_file local; ///< a folder has the type `empty_folder`, even if it has entries
  std::string path, mtime;
  std::optional<std::uint32_t> mode{};
  bool is_parent = false; ///< a folder with entries, which the totals do not count
  bool displaces = false; ///< the collection has a file where this path needs a folder, or the reverse
  // An entry that has the same bytes, if there is one. It is at `path` if only the mode or the time has changed.
  std::string source{}, source_etag{}, content_type{};
};

struct sync_plan {
  std::vector<planned_file> files;      ///< to upload
  std::vector<planned_file> copies;     ///< their bytes are in the collection already
  std::vector<std::string> extra_paths; ///< that the folder no longer has, and that are not excluded
  std::uint64_t unchanged = 0, skipped_links = 0;
  bool is_source_empty = true; ///< the folder has no file and no link, at any depth
  std::vector<error> failures; ///< the value of each is the path that cannot be stored
};

result<sync_plan> make_plan(context& c, const sync_target& target, const ignore_rules& excluded);

error failure_of(const found_file& f, const error& why);

} // namespace weir::cli::folder_sync
