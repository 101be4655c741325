#pragma once
// Keeps the states of pieces and contents in step with the deals. A group of contents moves with one write.
//
// It emits content.proposed to content.active, content.lost, piece.placed, piece.degraded and piece.retired. An item
// is a piece, and a start marks every piece that is still needed.
#include "actors/support/service/service.hpp"

namespace weir {

namespace service_ids {
inline constexpr service_id rollup{"rollup", actor_placement::leader_only};
}

std::shared_ptr<service> make_rollup();

} // namespace weir
