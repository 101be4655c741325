#pragma once
// The services that make and follow deals, and their requests.
#include "actors/support/service/service_id.hpp"
#include "messages/actors/deals.hpp"

#include <chrono>

namespace weir {

namespace service_ids {
inline constexpr service_id miner_selector{"miner_selector", actor_placement::leader_only};
inline constexpr service_id deal_maker{"deal_maker", actor_placement::leader_only};
inline constexpr service_id deal_tracker{"deal_tracker", actor_placement::leader_only};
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

/// Passes the chain's new heads and reverts to the deal tracker.
struct apply_heads {
  static constexpr auto service = service_ids::deal_tracker;
  using response = nothing;
  head_changes heads;
};

/// The operator's decision about a deal whose fate is unknown. Errors: not_found (the deal, or the id on chain),
/// precondition (its fate is known), invalid_argument (the id belongs to another deal), and those of the chain.
struct resolve_deal {
  static constexpr auto service = service_ids::deal_tracker;
  static constexpr std::chrono::seconds timeout{60};
  using response = nothing;
  deal_uuid uuid;
  deal_id id; ///< the deal's id on chain; 0: it was never published, so it fails and is replaced
};

} // namespace weir
