#pragma once
// Answers the requests for ranges that name a vault (actors/model/vaults/vault_sources.hpp), and passes the others on.
// It verifies nothing, like a provider.
#include "actors/support/domain.hpp"
#include "actors/support/service/service_id.hpp"
#include "actors/support/service/task.hpp"
#include "messages/actors/fetch.hpp"

#include <string>

namespace weir::service_ids {
inline constexpr service_id vaults{"vaults", actor_placement::leader_only};
} // namespace weir::service_ids

namespace weir::vaults {

/// The service then checks the vault's file of the piece.
struct report_failed_read {
  static constexpr auto service = service_ids::vaults;
  using response = nothing;
  std::string vault;
  cid piece;
};

/// Has the attached vaults read their files of the piece back, and answers when the results are recorded.
/// errc::unreachable: none has an intact one.
struct check_vault_files {
  static constexpr auto service = service_ids::vaults;
  static constexpr std::chrono::hours timeout{2};
  using response = nothing;
  cid piece;
};

/// `providers` is null on a node without a network.
fetcher_actor spawn_vault_fetcher(caf::actor_system& system, domain d, fetcher_actor providers);

} // namespace weir::vaults
