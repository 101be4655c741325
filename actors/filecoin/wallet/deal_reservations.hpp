#pragma once
// Tracks the escrow and the DataCap that unpublished deals will use, and that the chain still shows as available.
#include "actors/model/wallet/requests.hpp"
#include "actors/support/service/service.hpp"

#include <map>

namespace weir {

class deal_reservations {
public:
  /// `on_deal` gets every deal that `update` or `refresh` sees.
  deal_reservations(service& host, std::function<void(const deal&)> on_deal)
      : host_{host}, on_deal_{std::move(on_deal)} {}

  /// Adds or removes the deal's reservation, according to its state.
  void update(const deal& x);
  /// The same for the newest record of a deal, if there is one.
  void refresh(const deal_uuid& id);

  token_amount reserved_funds(const address& wallet) const;
  token_amount reserved_datacap(const address& wallet) const;

  /// Notes that escrow was granted to deals that have no records yet.
  void grant(const escrow_need& need);
  /// Turns the last grant into reservations. By the next request its deals are in the records, or never will be.
  void close_grant(const address& wallet);
  /// The escrow that must not be withdrawn: the reservations, and a recent grant whose deals have no records yet.
  token_amount needed_for_deals(const address& wallet);

private:
  struct reservation {
    address client;
    token_amount funds;
    std::uint64_t datacap = 0; ///< bytes
  };
  struct escrow_grant {
    std::vector<deal_uuid> deals;
    token_amount funds;
    epoch granted_at = no_epoch;
  };

  service& host_;
  std::function<void(const deal&)> on_deal_;
  std::map<deal_uuid, reservation> unpublished_;
  std::map<address, escrow_grant> grants_; ///< the last one of each address
};

} // namespace weir
