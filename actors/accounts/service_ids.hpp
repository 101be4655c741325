#pragma once
// The services of accounts.
#include "actors/support/service/service_id.hpp"

namespace weir::service_ids {

inline constexpr service_id accounts{"accounts"};
inline constexpr service_id deletions{"deletions", actor_placement::leader_only};

} // namespace weir::service_ids
