#pragma once
// A warm copy is evidence only while the node has recently read its data set and its proof. A reading that succeeds
// either advances `proven_at` or records a defect, so an old proof without a defect means that the set was not read.
// That is `doubt::unread`, which the repair rule tolerates, so an unread copy is not replaced.
#include "messages/types/records.hpp"

namespace weir::warm {

/// A set is proven daily, so the node may be a day late in reading the next proof.
inline constexpr epoch_delta max_proof_age = 2 * epochs_per_day + epochs_per_day / 24;

/// False if either epoch is unknown.
inline bool is_proof_expired(epoch proven_at, epoch now) {
  return proven_at != no_epoch && now != no_epoch && now - proven_at > max_proof_age;
}

} // namespace weir::warm
