#pragma once
// Picks the deals of some clients out of the answer to StateMarketDeals while it arrives. On mainnet that answer has
// gigabytes, so the scanner only follows its nesting, and parses the members that name one of the clients:
//
//   {"id": 1, "jsonrpc": "2.0", "result": {"DEAL_ID": {"Proposal": {…}, "State": {…}}, …}}
#include "messages/actors/chain.hpp"

#include <set>

namespace weir::lotus {

class market_scanner {
public:
  /// Of one deal, and of the answer without its deals.
  static constexpr std::size_t max_item_size = 1 << 20;
  static constexpr std::size_t max_deals = 10'000'000;

  /// `clients` are id addresses, which is how the market stores them.
  explicit market_scanner(std::set<address> clients);

  /// errc::protocol, errc::too_large. The scanner must not be used after an error.
  status feed(std::string_view text);
  /// The chain node's own error, or errc::protocol if the answer is incomplete.
  result<std::vector<chain_deal>> finish(std::uint64_t request_id);

private:
  status step(char c);
  status end_member();

  std::set<address> clients_;
  std::vector<std::string> patterns_; ///< the clients as they end a JSON string, without the network's letter
  std::vector<chain_deal> deals_;
  std::string envelope_, member_;
  std::size_t depth_ = 0;
  bool in_string_ = false, escaped_ = false, in_result_ = false;
};

} // namespace weir::lotus
