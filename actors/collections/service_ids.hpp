#pragma once
// The services of collections.
#include "actors/support/service/service_id.hpp"

namespace weir::service_ids {

inline constexpr service_id collections{"collections"};
inline constexpr service_id version_expiry{"version_expiry", actor_placement::leader_only};

} // namespace weir::service_ids
