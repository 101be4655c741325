#pragma once
// A recovery does not know when a piece was added to its set, and records `covered_from` as 0. Before such a copy is
// judged, the chain is asked which proofs cover it.
#include "actors/filecoin/warm/set_reader.hpp"
#include "actors/support/service/service.hpp"

namespace weir::warm {

/// Commits `covered_from` for the set's adopted copies. If the chain node cannot show the state at the last proof, they
/// wait for the next one. The arguments must outlive the task.
task<nothing> date_adopted_copies(const service& owner, const set_query& query, const set_observation& seen);

} // namespace weir::warm
