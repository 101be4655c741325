#pragma once
// The services of a cluster.
#include "actors/support/service/service_id.hpp"

namespace weir::service_ids {

inline constexpr service_id members{"members"};
inline constexpr service_id replicated_pins{"cluster_pins"};
inline constexpr service_id allocations{"allocations"};
inline constexpr service_id idempotency_keys{"idempotency_keys"};
inline constexpr service_id member_registrar{"member_registrar"};
inline constexpr service_id leader_registrar{"leader_registrar", actor_placement::leader_only};
inline constexpr service_id index_copier{"index_copier"};

} // namespace weir::service_ids
