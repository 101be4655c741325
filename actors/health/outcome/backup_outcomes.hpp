#pragma once
// The conditions on what a backup achieves, whatever stands in its way: `backup-stale` and `backup-covers-less`. It
// reads the published marks, so it also notices when the service that moves them has stopped.
#include "actors/health/arrivals/arrival_record.hpp"
#include "actors/health/conditions/condition.hpp"
#include "actors/model/encryption/archive_context.hpp"

namespace weir::health {

/// A backup is stale when its newest recoverable run has not advanced on this many days, and serious after twice that.
inline constexpr std::uint32_t max_idle_days = 7;

struct outcome_findings {
  std::vector<condition> conditions;
  backup_positions positions;
};

/// A backup is the collection of `weir backup`, or a replicated data set with a scheduled rescan. `archive` may be
/// null. It blocks, and reads no entry.
result<outcome_findings> find_outcome_conditions(const records::reader& state, const archive_context* archive,
                                                 bool has_chain, const arrival_records& arrivals);

/// Adds a cause that is not loud by itself to the message of each stale backup, and of stalled data that names none.
/// `found` still has the pending conditions.
void name_known_causes(std::vector<condition>& found);

} // namespace weir::health
