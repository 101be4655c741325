#pragma once
// Deals that fail after an outage of the node's own, which is never their provider's fault.
#include "actors/model/deals/deal_records.hpp"
#include "actors/support/domain.hpp"

namespace weir {

/// Whether the node was stopped, asleep or without its link at some time after `time`.
bool was_offline_since(const outside_world& world, unix_ms time);

/// As `end_deal`. But if the deal fails before its provider has the piece, and the node has been offline since it made
/// the deal, nothing is counted against the provider.
result<transaction_builder> end_market_deal(const records::reader& state, const outside_world& world,
                                            const deal_uuid& id, deal_state how, const problem& why,
                                            const deal_policy& policy, deal_moment at);

} // namespace weir
