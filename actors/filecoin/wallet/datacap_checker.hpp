#pragma once
// Checks that a client has enough DataCap for new verified deals, beside those that are not published yet.
#include "actors/filecoin/wallet/deal_reservations.hpp"
#include "actors/filecoin/wallet/wallet_chain.hpp"

namespace weir {

class datacap_checker {
public:
  datacap_checker(const wallet_chain& chain, deal_reservations& reservations)
      : chain_{chain}, reservations_{reservations} {}

  task<nothing> check(const datacap_need& n);

private:
  status enough_datacap(const datacap_need& n, const token_amount& held) const;

  const wallet_chain& chain_;
  deal_reservations& reservations_;
  std::map<address, std::vector<deal_uuid>> granted_; ///< the deals of each client's last successful check
};

} // namespace weir
