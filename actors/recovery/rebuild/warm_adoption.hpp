#pragma once
// Gives the warm copies that the chain lists their records. The set service reads their proofs once the node runs.
#include "actors/recovery/rebuild/steps.hpp"

namespace weir::recovery {

/// Records the account, the sets and their providers.
status adopt_warm_sets(const step_context& c);

/// Brings the warm deals among `known` up to date. Returns new deals for the piece's copies that none of them explains.
result<std::vector<deal>> adopt_warm_copies(const step_context& c, const piece& p, std::vector<deal>& known);

} // namespace weir::recovery
