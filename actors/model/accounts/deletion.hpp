#pragma once
#include "actors/support/service/directory.hpp"
#include "actors/support/service/service_id.hpp"

namespace weir::service_ids {
inline constexpr service_id deletions{"deletions", actor_placement::leader_only};
} // namespace weir::service_ids

namespace weir::accounts {

/// Is answered when the data of a user or an FFS instance that is marked for deletion has been removed. It does nothing
/// for any other owner.
struct await_deletion {
  static constexpr auto service = service_ids::deletions;
  static constexpr std::chrono::hours timeout{48};
  using response = nothing;
  owner_id owner;
};

} // namespace weir::accounts
