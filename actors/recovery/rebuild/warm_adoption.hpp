#pragma once
// Gives the warm copies that the chain lists their records. The set service reads their proofs once the node runs.
#include "actors/recovery/rebuild/steps.hpp"

namespace weir::recovery {

/// Records the account, the sets and their providers, and brings the warm deals of every piece up to date.
status adopt_warm_storage(const step_context& c);

} // namespace weir::recovery
