#pragma once
// The services that make deals, and their requests.
#include "actors/support/service/service_id.hpp"
#include "messages/actors/deals.hpp"

#include <chrono>

namespace weir {

namespace service_ids {
inline constexpr service_id miner_selector{"miner_selector", actor_placement::leader_only};
inline constexpr service_id deal_maker{"deal_maker", actor_placement::leader_only};
} // namespace service_ids

/// Chooses providers, and lists the others with the reason. It waits for providers that were not queried yet.
struct select_providers {
  static constexpr auto service = service_ids::miner_selector;
  using response = selection_answer;
  selection_request selection;
  std::chrono::milliseconds timeout = std::chrono::hours{1};
};

/// Has the deal maker plan all replication targets of the piece. The answer does not wait for that.
struct plan_piece {
  static constexpr auto service = service_ids::deal_maker;
  using response = nothing;
  cid piece;
};

} // namespace weir
