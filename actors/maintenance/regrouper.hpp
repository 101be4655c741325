#pragma once
// Puts loose packed contents into groups, in the background: those of an older data folder, of a recovery, and those
// that were changed one by one. An item is a piece.
//
// Every transaction (regrouping.hpp) is complete in itself, so a start simply examines all pieces. In a cluster the
// work waits for feature level 5.
#include "actors/support/service/service.hpp"

namespace weir {

namespace service_ids {
inline constexpr service_id regrouper{"regrouper", actor_placement::leader_only};
}

std::shared_ptr<service> make_regrouper();

} // namespace weir
