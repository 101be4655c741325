#pragma once
// Copies the settings that a recovery brings back, and the cluster's policy, into the records, which the catalog has.
#include "actors/support/service/service.hpp"

namespace weir::service_ids {
/// The leader makes the deals, so its limits are those in force.
inline constexpr service_id limit_recorder{"limit_recorder", actor_placement::leader_only};
} // namespace weir::service_ids

namespace weir::recovery {

std::shared_ptr<service> make_limit_recorder();

} // namespace weir::recovery
