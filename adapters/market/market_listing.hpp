#pragma once
// Lists the deals of some clients from the market state of a Lotus node. Gateways do not offer that call.
#include "messages/actors/chain.hpp"

#include <functional>
#include <set>

namespace weir::lotus {

/// Blocks. `clients` are id addresses. `progress` gets the bytes read so far. errc::unsupported if the node lacks the
/// call, errc::overloaded if it limits the rate.
result<std::vector<chain_deal>> list_market_deals(const std::string& url, const std::string& token,
                                                  std::set<address> clients,
                                                  const std::function<void(std::uint64_t)>& progress);

} // namespace weir::lotus
