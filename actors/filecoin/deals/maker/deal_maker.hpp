#pragma once
// Brings every piece to its promised number of good deals on distinct
// providers, and renews them before they end.
//
// in:  piece.built, provider and chain events (log watch), plan_piece of the bucket
//      checker, ticks
// out: selections, and intents, which the transfer queue delivers after they are committed
// Survives a restart: every intent with all that is signed.
#include "actors/model/deals/plan.hpp"
#include "actors/model/deals/requests.hpp"
#include "actors/model/pieces/options.hpp"
#include "actors/model/providers/select.hpp"
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/support/domain.hpp"
#include "actors/support/handles.hpp"

namespace weir {

class service;

struct deal_maker_parts {
  chain_actor chain;
  std::function<std::string(const cid&)> piece_url; ///< empty if providers cannot reach this node
  std::shared_ptr<piece_shelf> shelf;
  piece_options pieces{};       ///< for repacking and padding approval
  selection_limits limits{};    ///< for repacking
  bool requires_budget = false; ///< see first_budget.hpp
};

/// Without `checks_copies` no copy is read back, so new providers have no limit.
std::shared_ptr<service> make_deal_maker(deal_maker_parts parts, deal_policy policy, bool checks_copies);

} // namespace weir
