#pragma once
// What the node's wallet says of money that it cannot see.
#include "messages/actors/deals.hpp"

namespace weir {

/// Stands in a `wallet_balance` for what no chain told: nobody has less than nothing.
inline token_amount untold() {
  return -token_amount{1};
}
inline bool is_told(const token_amount& amount) {
  return !amount.negative();
}

} // namespace weir
