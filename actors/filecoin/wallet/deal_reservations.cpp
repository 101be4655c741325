#include "actors/filecoin/wallet/deal_reservations.hpp"

#include "actors/model/deals/plan.hpp"

namespace weir {

namespace {

/// A plan that was granted escrow commits its deals within this time (five minutes), or never.
constexpr epoch_delta time_to_commit = 10;

} // namespace

void deal_reservations::update(const deal& x) {
  on_deal_(x);
  // Of an unknown deal the chain has either locked the price already or never will.
  if (x.state == deal_state::intended || (x.state == deal_state::proposed && !x.fate_unknown))
    unpublished_[x.uuid] = {x.client, funds_of(x), x.verified ? x.padded_size : 0};
  else
    unpublished_.erase(x.uuid);
}

void deal_reservations::refresh(const deal_uuid& id) {
  auto found = host_.newest()->find<deal>(id);
  if (!found || !*found)
    return;
  update((*found)->value);
}

token_amount deal_reservations::reserved_funds(const address& wallet) const {
  token_amount sum;
  for (auto& [uuid, entry] : unpublished_)
    if (entry.client == wallet)
      sum = sum + entry.funds;
  return sum;
}

token_amount deal_reservations::reserved_datacap(const address& wallet) const {
  token_amount sum;
  for (auto& [uuid, entry] : unpublished_)
    if (entry.client == wallet)
      sum = sum + token_amount{entry.datacap};
  return sum;
}

void deal_reservations::grant(const escrow_need& need) {
  grants_[need.wallet] = {need.deals, need.amount, host_.current_epoch()};
}

void deal_reservations::close_grant(const address& wallet) {
  for (const auto& id : std::exchange(grants_[wallet].deals, {}))
    refresh(id);
}

token_amount deal_reservations::needed_for_deals(const address& wallet) {
  auto& last = grants_[wallet];
  auto state = host_.newest();
  bool committed = false;
  for (auto& id : last.deals) {
    refresh(id);
    auto found = state->find<deal>(id);
    committed = committed || (found && *found);
  }
  bool coming = !last.deals.empty() && !committed && host_.current_epoch() - last.granted_at <= time_to_commit;
  return reserved_funds(wallet) + (coming ? last.funds : token_amount{});
}

} // namespace weir
