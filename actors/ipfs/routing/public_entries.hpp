#pragma once
// Lists the files and folders below public roots in local tables, so that a sweep of the announcer reads no DAG, and
// still finds the entries of an offloaded one. The functions block. Losing the tables only repeats the listing.
#include "storage/ipld/block_io.hpp"
#include "storage/records/store.hpp"

#include <atomic>

namespace weir::routing {

struct public_entries {
  /// Further entries of a root are left out.
  static constexpr std::size_t max_per_root = 1'000'000;

  std::shared_ptr<records::record_store> store;
  std::shared_ptr<block_source> blocks;
  std::shared_ptr<std::atomic<bool>> stopping;

  /// Lists the entries of a root whose whole DAG is public, unless that has been done. Returns up to `max_returned`
  /// of those that it has found. If a block is not local, a later call lists the root again.
  result<std::vector<cid>> add_root(const cid& root, std::size_t max_returned) const;
  /// Adds every public root, and deletes the entries of those that are no longer public.
  status update() const;
  /// Visits the entries of the roots that are public in `state`.
  status each(const records::reader& state, const std::function<void(const cid& root, const cid& entry)>& visit) const;
};

/// Whether all blocks below the root are public.
result<bool> is_public_dag(const records::reader& state, const cid& root);

} // namespace weir::routing
