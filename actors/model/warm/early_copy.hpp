#pragma once
// A warm copy that stands in for a local file before its first proof. The gate's rule is in early_release.hpp.
#include "messages/types/records.hpp"

namespace weir {

/// Whether an early offload has checked the copy, which still awaits its first proof.
inline bool is_early_copy(const deal& d) {
  return d.is_warm() && d.state == deal_state::activated && d.checked_at != no_epoch;
}

} // namespace weir
