#pragma once
// The service that ends the rent, and moves the funds of Warm Storage without a command.
#include "actors/support/service/service_id.hpp"
#include "messages/types/result.hpp"

#include <memory>

namespace weir::service_ids {
inline constexpr service_id warm_funds{"warm_funds", actor_placement::leader_only};
} // namespace weir::service_ids

namespace weir {
class service;
} // namespace weir

namespace weir::warm {

/// Gives up the catalog of a node without data. Its data sets then end, and the funds are withdrawn as they become
/// free. New data or a deposit reverts it.
struct end_rent {
  static constexpr auto service = service_ids::warm_funds;
  using response = nothing;
  bool is_dry_run = false;
};

std::shared_ptr<service> make_funds_service();

} // namespace weir::warm
