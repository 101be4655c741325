#pragma once
// The services of the catalog.
#include "actors/model/deals/plan.hpp"
#include "actors/recovery/catalog/catalog_requests.hpp"
#include "actors/store/holdings/ledger.hpp"
#include "actors/support/service/service.hpp"

namespace weir::recovery {

/// Starts generations, gives changes that no piece has carried a piece of their own, renews the catalog with its data,
/// releases the pieces that are no longer needed, and raises `catalog.problem`.
std::shared_ptr<service> make_catalog_service(std::shared_ptr<block_ledger> ledger, const deal_policy& policy);

} // namespace weir::recovery
