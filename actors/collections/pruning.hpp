#pragma once
// Applies the retention rule and the lifecycle rules of a collection. The release gate decides on each version.
#include "actors/collections/version_changes.hpp"
#include "actors/collections/version_requests.hpp"
#include "actors/support/domain.hpp"

namespace weir::collections {

/// Whether the policy ever removes anything.
bool has_expiry(const collection_policy& policy);

/// A part of one path's history that fits into a transaction. It says only where to look: the transaction decides
/// again.
struct version_range {
  std::string path;
  std::uint64_t below = 0;           ///< its sequence numbers are lower; 0 starts at the newest version
  std::uint64_t last = 0;            ///< its lowest sequence number; 0 ends with the oldest version
  std::vector<std::uint64_t> kept{}; ///< the nearest newer versions that stay
};

struct prune_scan {
  std::vector<version_range> paths; ///< that have something to remove now
  prune_outcome due;                ///< what that is, and when more will be due
  std::string next;                 ///< `after` for the next step; empty at the end
};
/// One step of the search for what is due. It reads a limited number of paths.
result<prune_scan> find_due_paths(const domain& env, const records::reader& state, const collection_policy& policy,
                                  const std::string& after, const change_time& now);

/// Removes what is due at the paths, and takes the finished ones off the list. The transaction has a limited size, so
/// some may be left. Sets the counts of `removed`.
result<transaction_builder> prune_paths(const domain& env, const records::reader& state, const collection_id& id,
                                        std::vector<version_range>& paths, const change_time& when,
                                        prune_outcome& removed);

/// Adds the counts, and keeps the earlier times and the first reason.
void add_outcome(prune_outcome& sum, const prune_outcome& part);

} // namespace weir::collections
