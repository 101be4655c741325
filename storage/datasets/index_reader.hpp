#pragma once
// Looks up and lists paths in the index of a data set. The index may be a stranger's: names are checked, and depth and
// fan-out are bounded. Errors: errc::malformed, and those of the block source.
#include "storage/datasets/file_list.hpp"
#include "storage/datasets/index_format.hpp"
#include "storage/ipld/block_io.hpp"
#include "storage/support/lru_cache.hpp"

#include <functional>
#include <mutex>

namespace weir::datasets {

using index_node = std::shared_ptr<const ipld::value>;

/// The most recently used blocks, decoded. Thread-safe.
class index_cache {
public:
  result<index_node> load(block_source& blocks, const cid& id);

private:
  static constexpr std::size_t max_blocks = 16;
  std::mutex mutex_;
  lru_cache<cid, index_node> recent_{max_blocks};
};

struct index_entry {
  std::string path;
  entry_kind kind = entry_kind::file;
  std::uint64_t size = 0; ///< of a folder: all files below it
  std::string target;     ///< of a symbolic link
  index_node node;
  unixfs::attributes attributes{}; ///< those that the data set preserves
};

class index_reader {
public:
  /// Returns false to stop.
  using visitor = std::function<bool(const index_entry&)>;

  index_reader(block_source& blocks, index_cache& cache, cid root)
      : blocks_{blocks}, cache_{cache}, root_{std::move(root)} {}

  /// Empty names in `path` are ignored. errc::not_found.
  result<index_entry> find(std::string_view path);
  /// Visits what is in `folder` and comes after the path `after`, in the order of `compare_paths`. Returns false if the
  /// visitor stopped.
  result<bool> list(const index_entry& folder, std::string_view after, bool recursive, const visitor& visit);
  /// Those of a file are in order and cover it.
  result<std::vector<index_source>> sources(const index_entry& entry);

private:
  using child_visitor = std::function<result<bool>(std::string_view name, const index_node& value)>;

  result<index_entry> entry_from(std::string path, index_node value);
  /// Visits the children from the name `first` on.
  result<bool> each_child(const index_node& folder, std::string_view first, std::size_t depth,
                          const child_visitor& visit);
  result<unixfs::attributes> attributes_of(index_node entry);
  status collect_sources(const ipld::value& list, std::size_t depth, std::vector<index_source>& found);

  block_source& blocks_;
  index_cache& cache_;
  cid root_;
};

/// Matches a search pattern. One with *, ? or [ is a shell pattern for the name, or for the whole path if it contains a
/// slash. Any other text matches the paths that contain it. ASCII case is ignored.
bool matches_pattern(const std::string& pattern, const std::string& path);

} // namespace weir::datasets
