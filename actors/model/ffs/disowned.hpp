#pragma once
// CIDs that their instance wants no more and that are still to be let go of: the
// persisted list of what has to be cleaned up. Such an entry has no push behind
// it and neither hot nor cold wanted; it is due, so that the scheduler makes an
// ordinary job of it, again and again until every layer has answered and every
// content is removed. The end of that job removes the entry. A push takes the CID
// back.
//
// A CID comes here when it is removed, and with the end of the job that replaced it.
#include "messages/types/ffs.hpp"

namespace weir::ffs {

inline bool is_disowned(const cid_entry& e) {
  return e.pushed.value == 0 && !e.config.hot.enabled && !e.config.cold.enabled;
}

/// `time`: what is staged later is not its business any more (`info_time`).
inline void disown(cid_entry& e, epoch now, unix_ms time) {
  e.pushed = {};
  e.config.hot.enabled = e.config.cold.enabled = e.config.cold.renew = e.config.repairable = false;
  e.info_time = time;
  e.renew_at = no_epoch;
  e.repair_at = std::max(now, epoch{0}); // also before the clock said what time it is
}

} // namespace weir::ffs
