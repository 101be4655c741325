#pragma once
// Ends the warm copies that the release gate gives up.
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/gate/release_gate.hpp"

namespace weir::warm {

/// Ends the deals of the piece's surplus warm copies. The set service removes their pieces afterwards.
result<transaction_builder> release_copies(const domain& env, const records::reader& state, const cid& piece_id,
                                           const warm_evidence& evidence, surplus_copies& outcome);

} // namespace weir::warm
