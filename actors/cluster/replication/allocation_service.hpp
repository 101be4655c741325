#pragma once
// The service that keeps the allocations right. It repairs and rebalances the objects whose master this member is, and
// hands each change of an allocation to the pin tracker. On the leader it also records failures, reassigns the share of
// a master that has failed, and removes expired pins.
//
// When the members' state has changed, it reads all objects in slices, so its memory does not grow with their number.
#include "actors/support/service/service.hpp"
#include "actors/support/service/service_id.hpp"

namespace weir::service_ids {
inline constexpr service_id allocations{"allocations"};
} // namespace weir::service_ids

namespace weir::cluster {

/// The peer monitor has published new reports.
struct members_reported {
  static constexpr auto service = service_ids::allocations;
  using response = nothing;
};

std::shared_ptr<service> make_allocation_service();

} // namespace weir::cluster
