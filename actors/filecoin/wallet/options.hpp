#pragma once
// What the operator sets for the wallet.
#include "messages/types/token_amount.hpp"

namespace weir {

struct wallet_options {
  token_amount gas_reserve{100'000'000'000'000'000ull}; ///< attoFIL that stay in the wallet for gas (0.1 FIL)
  token_amount least_refill{};                     ///< an escrow message adds at least this much, if there is enough
  token_amount max_fee{70'000'000'000'000'000ull}; ///< attoFIL of gas for one message (0.07 FIL, as in Lotus)
};

} // namespace weir
