// FIL that comes back out of the market's escrow: what neither the chain has locked nor a deal needs that is being
// made.
#include "actors/wallet/wallet_state.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/filecoin/market.hpp"

namespace weir {

namespace {

/// Within it (five minutes) a plan that was promised escrow commits its deals, mostly at once, or never.
constexpr epoch_delta time_to_commit = 10;

error not_free(const address& wallet, const market_balance& market, const token_amount& for_deals,
               const token_amount& free, const token_amount& wanted) {
  auto words = "Of the " + market.escrow.fil() + " that " + filecoin::to_text(wallet) + " has in the market escrow, "
               + free.fil() + " can be withdrawn: " + market.locked.fil() + " is locked for on-chain deals, and "
               + for_deals.fil() + " is reserved for pending deals.";
  if (wanted > free)
    words += " " + (wanted - free).fil() + " is missing.";
  return fail(errc::insufficient_funds, words, wanted.fil(), free.fil());
}

} // namespace

caf::typed_response_promise<cid> wallet_state::withdraw(const withdraw_escrow& r) {
  if (r.amount && (r.amount->zero() || r.amount->negative())) {
    auto promise = self->make_response_promise<cid>();
    promise.deliver(to_caf(fail(errc::invalid_argument, "The amount must be greater than zero.", r.amount->decimal())));
    return promise;
  }
  auto what = withdrawal_order(r.wallet, r.amount);
  what.id = r.id;
  return pay(std::move(what));
}

/// On its way out; the chain still counts it as available.
token_amount wallet_state::leaving(const address& wallet) const {
  token_amount sum;
  for (auto& [id, m] : open)
    if (m.message.from == wallet && !m.settled && !m.landed())
      sum = sum + withdrawn_by(m.message);
  return sum;
}

/// Also of those that were promised escrow a moment ago, and have no records yet.
token_amount wallet_state::needed_for_deals(const address& wallet) {
  auto& s = senders[wallet];
  auto state = d.look();
  bool committed = false;
  for (auto& id : s.promised) {
    look_at_deal(id);
    auto found = state->find<deal>(id);
    committed = committed || (found && *found);
  }
  bool coming = !s.promised.empty() && !committed && d.clock->now() - s.promised_at <= time_to_commit;
  return reserved(wallet) + (coming ? s.promised_funds : token_amount{});
}

/// Its turn has come: no need of the same address is answered until the message is made, and then `leaving` counts.
void wallet_state::take_out(order_ptr o) {
  self->request(chain, chain_time, chain::get_market_balance{o->what.from})
      .then(
          [this, o](const market_balance& market) {
            auto& wallet = o->what.from;
            auto for_deals = needed_for_deals(wallet);
            auto free = market.available() > for_deals ? market.available() - for_deals : token_amount{};
            auto asked = filecoin::market::decode_withdrawal(o->what.params);
            auto wanted = asked ? asked->amount : free;
            if (free.zero() || wanted > free)
              return finish_order(o, not_free(wallet, market, for_deals, free, wanted));
            o->what.params = encode(filecoin::market::withdrawal{wallet, wanted});
            make_message(o);
          },
          [this, o](const caf::error& e) { finish_order(o, from_caf(e)); });
}

} // namespace weir
