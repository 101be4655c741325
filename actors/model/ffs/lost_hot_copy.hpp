#pragma once
// A hot copy that was in the store of a lost node. The recovery leaves only its date in the entry, and repair jobs
// bring it back from the cold copies, also without `repairable` and `hot.allowUnfreeze`.
#include "messages/types/ffs.hpp"

namespace weir::ffs {

inline bool has_lost_hot_copy(const cid_entry& e) {
  return !e.hot.enabled && e.hot.since.value != 0 && e.config.hot.enabled && e.cold.enabled;
}

/// `now` may be no_epoch.
inline void mark_hot_copy_lost(cid_entry& e, epoch now) {
  e.hot = {.since = unix_ms{std::max<std::int64_t>(e.hot.since.value, 1)}};
  if (has_lost_hot_copy(e))
    e.repair_at = std::max(now, epoch{0});
}

} // namespace weir::ffs
