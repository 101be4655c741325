#pragma once
// Repairs and renewals, which go before new data in the node's budget.
#include "actors/deals/records/plan.hpp"
#include "storage/records/reader.hpp"

#include <map>

namespace weir::budgets {

/// How many of the wanted deals replace copies that were active once. `deals` are those that the plan was made from.
std::uint32_t upkeep_deals(const deal_plan& plan, const std::vector<deal>& deals);

/// Whether the piece holds contents that were packed again because the deals of their old piece end.
result<bool> continues_old_piece(const records::reader& state, const cid& piece_id);

/// By piece, and by content where it has its own terms.
using upkeep_costs = std::map<std::pair<cid, content_id>, token_amount>;

/// The repairs that are needed and the renewals that fall due within the budget's period, at most 90 days ahead, at the
/// prices of the deals that they replace. Reads all deals.
result<upkeep_costs> expected_upkeep(const records::reader& state, const deal_policy& policy, epoch now);

} // namespace weir::budgets
