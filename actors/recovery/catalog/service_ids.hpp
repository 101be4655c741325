#pragma once
// The services of the catalog.
#include "actors/support/service/service_id.hpp"

namespace weir::service_ids {

inline constexpr service_id catalog{"catalog", actor_placement::leader_only};
inline constexpr service_id catalog_settings{"catalog_settings"};

} // namespace weir::service_ids
