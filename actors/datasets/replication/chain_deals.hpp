#pragma once
// Reads many deals from the chain, one after the other.

#include "actors/support/service/service.hpp"
#include "messages/actors/chain.hpp"

#include <map>

namespace weir::datasets {

inline constexpr std::chrono::seconds chain_timeout{60};

/// Nothing for an id that the chain does not have.
using chain_deals = std::map<deal_id, std::optional<chain_deal>>;

/// Fails with the first error other than errc::not_found.
task<chain_deals> read_chain_deals(const service& reader, chain_actor chain, std::vector<deal_id> ids);

} // namespace weir::datasets
