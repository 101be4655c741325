#pragma once
// Drains the data sets that an incident has left behind. Each copy in such a set gets a successor in a better one. The
// release gate gives up the old copy once that is verified, and the set service ends the empty set.
#include "actors/filecoin/warm/copy_planner.hpp"
#include "actors/support/committer.hpp"

namespace weir::warm {

/// A set is drained only if it has got no copy for this long, so that a provider's next outage can use it.
inline constexpr epoch_delta min_stray_time = 7 * epochs_per_day;

/// Returns the successors for the sets all of whose copies can move, if the saved fee of a year pays for that. Each
/// names the old copy in `replaces`. It reads every deal, so it blocks.
result<std::vector<deal>> plan_drain(const records::reader& state, const planning_facts& facts);

/// The sets that stay although fuller ones could take all their copies, because `plan_drain` does not move those. It
/// blocks.
result<std::vector<set_record>> find_undrained_sets(const records::reader& state, epoch now);

/// Commits a successor from `plan_drain`. The transaction is empty if the plan is out of date.
result<transaction_builder> intend_successor(const records::reader& state, const deal& successor);

} // namespace weir::warm
