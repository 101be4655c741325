#pragma once
// Which local copies may be deleted because providers hold the contents.
#include "storage/records/reader.hpp"

#include <set>

namespace weir::queue {

struct offload_policy {
  std::set<owner_id> owners{}; ///< empty: all
  unix_ms created_before{INT64_MAX};
  std::uint64_t min_size = 0;
  bool any_state = false; ///< also contents whose deals are not all active, which cannot be offloaded yet

  /// Looks only at the fields that the members of a group share.
  bool admits_set_of(const content& c) const;
  bool admits(const content& c) const;
};

/// Returns up to `limit` contents with ids above `after`, oldest first.
result<std::vector<content>> offload_candidates(const records::reader& state, const offload_policy& policy,
                                                std::size_t limit, const content_id& after = {});

} // namespace weir::queue
