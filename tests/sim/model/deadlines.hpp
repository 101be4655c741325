#pragma once
// The times that the design and the manual promise. None is taken from the node's code or from its behaviour.
#include "tests/sim/model/plan.hpp"

namespace weir::sim::deadline {

/// The release gate: a copy is confirmed by a check that ended this recently.
inline constexpr duration confirmation = 2 * hour;
/// New data waits a day for more, and `data-stalled` allows three days from then.
inline constexpr duration first_copies = 4 * day;
/// Each deal is checked weekly, and a failed check is repeated within a day.
inline constexpr duration detection = 8 * day;
/// A copy is replaced when it has failed for seven days.
inline constexpr duration repair = detection + 7 * day + first_copies;
/// A piece gets one round of replacements in this time.
inline constexpr duration replacement_round = 30 * day;
/// A provider that fails every check is excluded, until this long after the last failure.
inline constexpr duration exclusion = 30 * day;
/// `backup-stale`: seven days without a new recoverable run, after the one that the last run may take.
inline constexpr duration backup_alarm = 8 * day;
/// A deal gets its successor this long before its end, and a warm provider's notice is longer.
inline constexpr duration renewal = 21 * day;
/// A backup keeps a replaced or deleted file this long.
inline constexpr duration retention = 30 * day;

} // namespace weir::sim::deadline
