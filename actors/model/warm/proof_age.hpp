#pragma once
// A warm copy is evidence only while the node has recently read its data set and its proof. A reading that succeeds
// either advances `proven_at` or records a defect, so an old proof without a defect means that the set was not read.
// The verdict and the release gate apply this rule. The repair rule does not, so an unread copy is not replaced.
#include "storage/records/copy_evidence.hpp"

namespace weir::warm {

/// A set is proven daily, so the node may be a day late in reading the next proof.
inline constexpr epoch_delta max_proof_age = 2 * epochs_per_day + epochs_per_day / 24;

/// False if either epoch is unknown.
inline bool is_proof_expired(epoch proven_at, epoch now) {
  return proven_at != no_epoch && now != no_epoch && now - proven_at > max_proof_age;
}

/// False for a market deal, and for a copy that is known to lack its proof or to be written off.
inline bool is_unread_copy(const deal& d, epoch now) {
  return records::follows_set_proof(d) && !d.written_off && is_proof_expired(d.warm.proven_at, now);
}

inline std::vector<deal> without_unread_copies(std::vector<deal> deals, epoch now) {
  std::erase_if(deals, [now](const deal& d) { return is_unread_copy(d, now); });
  return deals;
}

} // namespace weir::warm
