#pragma once
// The services of the catalog.
#include "actors/holdings/ledger.hpp"
#include "actors/support/service/service.hpp"
#include "actors/support/service/service_id.hpp"

namespace weir::service_ids {
inline constexpr service_id catalog{"catalog", actor_placement::leader_only};
inline constexpr service_id catalog_settings{"catalog_settings"};
} // namespace weir::service_ids

namespace weir::recovery {

/// Starts generations, gives changes that no piece has carried a piece of their own, releases the pieces that are no
/// longer needed, and raises `catalog.problem`.
std::shared_ptr<service> make_catalog_service(std::shared_ptr<block_ledger> ledger);

/// Stores what this member was started with: --catalog, --no-catalog and --catalog-interval.
std::shared_ptr<service> make_catalog_settings_service();

} // namespace weir::recovery
