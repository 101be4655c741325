#pragma once
// The services of warm storage.
#include "actors/support/service/service_id.hpp"

namespace weir::service_ids {

inline constexpr service_id warm_settings{"warm_settings"};
inline constexpr service_id warm_accounts{"warm_account", actor_placement::leader_only};
inline constexpr service_id warm_uploads{"warm_uploads", actor_placement::leader_only};
inline constexpr service_id warm_sets{"warm_sets", actor_placement::leader_only};
inline constexpr service_id warm_retention{"warm_retention", actor_placement::leader_only};

} // namespace weir::service_ids
