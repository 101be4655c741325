#pragma once
// The operator's decision about a deal whose fate is unknown. The deal tracker answers it.
#include "messages/actors/deals.hpp"

namespace weir {

struct resolve_deal {
  deal_uuid uuid;
  deal_id id; ///< the deal's id on chain; 0: it was never published, so it fails and is replaced
};

} // namespace weir

CAF_BEGIN_TYPE_ID_BLOCK(weir_deal_resolution, WEIR_TYPE_IDS(33))
WEIR_OWN_MESSAGE(weir_deal_resolution, (weir::resolve_deal))
CAF_END_TYPE_ID_BLOCK(weir_deal_resolution)

namespace weir {

/// Errors: not_found (the deal, or the id on chain), precondition (its fate is known), invalid_argument (the id belongs
/// to another deal), and those of the chain.
using deal_resolver_actor = caf::typed_actor<caf::replies_to<resolve_deal>::with<nothing>>;

} // namespace weir
