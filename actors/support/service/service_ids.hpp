#pragma once
// The services, and where each runs in a cluster. actors/service_table.hpp says how they are made.
#include <cstdint>
#include <string_view>

namespace weir {

/// Where an actor runs in a cluster. A single node runs all three kinds.
enum class actor_placement : std::uint8_t {
  every_node,
  leader_only,
  leased, ///< on the node that holds the lease for the work
};

struct service_id {
  std::string_view name;
  actor_placement placement = actor_placement::every_node;
};

namespace service_ids {

// Accounts and credentials
inline constexpr service_id accounts{"accounts"};
inline constexpr service_id credentials{"credentials"};
inline constexpr service_id deletions{"deletions", actor_placement::leader_only};

// Collections
inline constexpr service_id collections{"collections"};
inline constexpr service_id version_expiry{"version_expiry", actor_placement::leader_only};

// IPFS
inline constexpr service_id pins{"pins"};
inline constexpr service_id pin_queue{"pin_queue", actor_placement::leader_only};
inline constexpr service_id public_indexer{"public_indexer"};
inline constexpr service_id names{"names"};
inline constexpr service_id root_announcer{"root_announcer"};
inline constexpr service_id name_announcer{"name_announcer", actor_placement::leader_only};
inline constexpr service_id swarm{"swarm"};
inline constexpr service_id auto_retrieve{"auto_retrieve"};

// The cluster
inline constexpr service_id members{"members"};
inline constexpr service_id replicated_pins{"cluster_pins"};
inline constexpr service_id allocations{"allocations"};
inline constexpr service_id idempotency_keys{"idempotency_keys"};
inline constexpr service_id member_registrar{"member_registrar"};
inline constexpr service_id leader_registrar{"leader_registrar", actor_placement::leader_only};
inline constexpr service_id index_copier{"index_copier"};

// Data sets
inline constexpr service_id datasets{"datasets", actor_placement::leased};
inline constexpr service_id dataset_publisher{"dataset_publisher", actor_placement::leader_only};
inline constexpr service_id replications{"replications"};
inline constexpr service_id replicator{"replicator", actor_placement::leader_only};
inline constexpr service_id auctions{"auctions", actor_placement::leader_only};
inline constexpr service_id metric_collector{"metric_collector", actor_placement::leader_only};
inline constexpr service_id client_tracker{"client_tracker", actor_placement::leader_only};

// Encryption and recovery
inline constexpr service_id encryption{"encryption"};
inline constexpr service_id catalog{"catalog", actor_placement::leader_only};
inline constexpr service_id catalog_settings{"catalog_settings"};

// Warm Storage
inline constexpr service_id warm_settings{"warm_settings"};
inline constexpr service_id warm_accounts{"warm_account", actor_placement::leader_only};
inline constexpr service_id warm_uploads{"warm_uploads", actor_placement::leader_only};
inline constexpr service_id warm_sets{"warm_sets", actor_placement::leader_only};
inline constexpr service_id warm_retention{"warm_retention", actor_placement::leader_only};

// Jobs, providers and FFS
inline constexpr service_id jobs{"jobs"};
inline constexpr service_id provider_settings{"provider_settings"};
inline constexpr service_id ffs_settings{"ffs_settings"};
inline constexpr service_id leader_jobs{"leader_jobs", actor_placement::leader_only};

} // namespace service_ids

} // namespace weir
