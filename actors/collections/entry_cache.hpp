#pragma once
// Reads a collection's entries in short pages, for a caller that asks about neighbouring paths, as the walk of a folder
// does. One seek in the records costs as much as reading several entries.
#include "messages/types/collections.hpp"
#include "storage/records/reader.hpp"

#include <functional>
#include <map>

namespace weir::collections {

/// A page shows the records as they were when it was read. Call `clear` after changing the collection.
class entry_cache {
public:
  using snapshot_source = std::function<std::shared_ptr<const records::reader>()>;
  static constexpr std::size_t page_size = 32, max_bytes = 4 << 20;

  entry_cache(snapshot_source snapshot, collection_id id) : snapshot_{std::move(snapshot)}, id_{std::move(id)} {}

  /// Null if the path has no entry. The pointer is valid until the next call.
  result<const collection_entry*> find(const std::string& path);
  /// The first path that starts with `prefix` and sorts after `after`; empty if there is none.
  result<std::string> next_path(const std::string& prefix, const std::string& after);
  void clear();

private:
  /// All entries from `first` to the page's key in `pages_`.
  struct page {
    std::string first;
    std::vector<collection_entry> entries;
  };
  using page_map = std::map<std::string, page>;

  result<const collection_entry*> lower_bound(const std::string& path);
  result<page_map::iterator> read_page(const std::string& first);

  snapshot_source snapshot_;
  collection_id id_;
  page_map pages_; ///< by their last path
  std::size_t bytes_ = 0;
};

} // namespace weir::collections
