#pragma once
// Ends the warm copies that the release gate gives up, and takes that back while they are still needed and there.
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/gate/release_gate.hpp"

namespace weir::warm {

/// Ends the deals of the piece's surplus warm copies. The set service removes their pieces afterwards.
result<transaction_builder> release_copies(const domain& env, const records::reader& state, const cid& piece_id,
                                           const warm_evidence& evidence, surplus_copies& outcome);

/// Lets an ended copy that is still in its set count again, if offloaded data has no sound copy without it. It is read
/// at once, but allows no other release before its next proof, because its removal may be pending.
result<transaction_builder> reinstate_copy(const domain& env, const records::reader& state, const deal_uuid& id,
                                           epoch covered_from);

} // namespace weir::warm
