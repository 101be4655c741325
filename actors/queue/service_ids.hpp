#pragma once
// The services of the job queue.
#include "actors/support/service/service_id.hpp"

namespace weir::service_ids {

inline constexpr service_id jobs{"jobs"};
inline constexpr service_id leader_jobs{"leader_jobs", actor_placement::leader_only};

} // namespace weir::service_ids
