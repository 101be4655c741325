#pragma once
// Reads many deals from the chain, one after the other.

#include "messages/actors/chain.hpp"

#include <map>

namespace weir::datasets {

inline constexpr std::chrono::seconds chain_timeout{60};

/// Nothing for an id that the chain does not have.
using chain_deals = std::map<deal_id, std::optional<chain_deal>>;

/// Calls `done` in the turn of `self`, with the first error other than errc::not_found if there is one.
void read_chain_deals(caf::scheduled_actor* self, const chain_actor& chain, std::vector<deal_id> ids,
                      std::function<void(const result<chain_deals>&)> done);

} // namespace weir::datasets
