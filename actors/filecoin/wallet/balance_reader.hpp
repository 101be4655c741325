#pragma once
// Reads the wallet and escrow balances of the recorded addresses from the chain.
#include "actors/filecoin/wallet/wallet_chain.hpp"
#include "actors/model/wallet/requests.hpp"

namespace weir {

class balance_reader {
public:
  balance_reader(service& host, const wallet_chain& chain) : host_{host}, chain_{chain} {}

  task<std::vector<wallet_balance>> list(const list_balances& q);

private:
  task<nothing> read_balances(std::vector<wallet_balance>& all, std::size_t& next);

  service& host_;
  const wallet_chain& chain_;
};

} // namespace weir
