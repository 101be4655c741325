#pragma once
// Keeps decoded folder nodes that have many links. Without it, every page of a listing and every lookup of a name
// reads, hashes and parses the whole node, so that reading a folder of n files costs n squared.
// Entries are keyed by CID and cannot become stale. Not thread-safe.
#include "storage/support/lru_cache.hpp"
#include "storage/unixfs/folder_node.hpp"

namespace weir::unixfs {

class folder_cache {
public:
  /// Smaller nodes are cheap to parse and are not kept.
  static constexpr std::size_t min_links = 128;

  /// The least recently used nodes are evicted beyond `max_bytes`.
  explicit folder_cache(std::size_t max_bytes = 16 << 20) : max_bytes_{max_bytes}, nodes_{max_bytes} {}

  /// Returns a copy of the node with the links that `wanted` selects, as `load_node` does.
  std::optional<unixfs_node> find(const cid& id, const link_choice& wanted);
  /// Keeps the node if it is a folder with at least `min_links` links.
  void put(const cid& id, unixfs_node node, std::size_t block_size);

private:
  std::size_t max_bytes_;
  lru_cache<cid, unixfs_node> nodes_; ///< the links of a flat folder are sorted by name
};

/// A block source whose folders `tree_reader` looks up in a cache first. `tree_reader::stat` fills the cache.
class folder_caching_source : public block_source {
public:
  /// Null disables the cache.
  explicit folder_caching_source(folder_cache* folders) : folders_{folders} {}
  folder_cache* folders() const { return folders_; }

private:
  folder_cache* folders_;
};

} // namespace weir::unixfs
