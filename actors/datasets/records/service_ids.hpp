#pragma once
// The services of data sets.
#include "actors/support/service/service_id.hpp"

namespace weir::service_ids {

inline constexpr service_id datasets{"datasets", actor_placement::leased};
inline constexpr service_id dataset_publisher{"dataset_publisher", actor_placement::leader_only};
inline constexpr service_id replications{"replications"};
inline constexpr service_id replicator{"replicator", actor_placement::leader_only};
inline constexpr service_id auctions{"auctions", actor_placement::leader_only};
inline constexpr service_id metric_collector{"metric_collector", actor_placement::leader_only};
inline constexpr service_id client_tracker{"client_tracker", actor_placement::leader_only};

} // namespace weir::service_ids
