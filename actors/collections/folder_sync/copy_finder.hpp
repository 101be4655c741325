#pragma once
// Finds the files of a plan whose bytes the collection has at another path, because they were moved or copied.
#include "actors/collections/folder_sync/folder_planner.hpp"

namespace weir::folder_sync {

/// Its memory depends on the size of the plan, and not on that of the collection.
class copy_finder {
public:
  /// The arguments outlive it.
  copy_finder(const collection_listing& stored, const walk_observer& observer) : stored_{stored}, observer_{observer} {}

  /// Moves such files from the plan's `files` to its `copies`. It hashes only those with the size of a file that was
  /// stored before the first call.
  status find_copies(sync_plan& plan, bool keeps_versions);

private:
  result<bool> may_have_size(std::uint64_t size);
  void hash_like_stored(planned_file& f) const;

  const collection_listing& stored_;
  const walk_observer& observer_;
  std::vector<bool> sizes_;         ///< a filter of the stored files' sizes; empty until it is needed
  std::vector<bool> buzhash_sizes_; ///< the same for the files with content-defined chunks
};

} // namespace weir::folder_sync
