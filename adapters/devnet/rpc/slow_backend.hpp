#pragma once
// One of the nodes behind a public endpoint, which lags or is stuck. It answers a share of the calls over HTTP, while
// the subscriptions stay current.
#include "adapters/devnet/chain/chain_node.hpp"

namespace weir::devnet::rpc {

class slow_backend {
public:
  epoch_delta lag = 0;     ///< at most the chain's finality
  std::uint64_t every = 1; ///< it answers every such call

  /// A stuck backend keeps the present head.
  void set_stuck(const chain_node& node, bool is_stuck) {
    if (!is_stuck)
      stuck_ = {};
    else if (!stuck_.head)
      stuck_ = {node.head(), std::make_shared<const ledger>(node.state())};
  }

  /// What the next call sees. It has no head if a current backend answers.
  chain_node::view next_view(const chain_node& node) {
    if ((lag == 0 && !stuck_.head) || ++calls_ % every != 0)
      return {};
    if (stuck_.head)
      return stuck_;
    const auto height = std::max(epoch{0}, node.head()->height() - lag);
    return {node.chain().at_height(height), std::make_shared<const ledger>(node.chain().state_at(height))};
  }

private:
  chain_node::view stuck_;
  std::uint64_t calls_ = 0;
};

} // namespace weir::devnet::rpc
