#pragma once
// The services of IPFS.
#include "actors/support/service/service_id.hpp"

namespace weir::service_ids {

inline constexpr service_id pins{"pins"};
inline constexpr service_id pin_queue{"pin_queue", actor_placement::leader_only};
inline constexpr service_id public_indexer{"public_indexer"};
inline constexpr service_id names{"names"};
inline constexpr service_id root_announcer{"root_announcer"};
inline constexpr service_id name_announcer{"name_announcer", actor_placement::leader_only};
inline constexpr service_id swarm{"swarm"};
inline constexpr service_id auto_retrieve{"auto_retrieve"};

} // namespace weir::service_ids
