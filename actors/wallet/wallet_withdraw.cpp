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

task<cid> wallet_service::withdraw(const request_context&, const withdraw_escrow& q) {
  if (q.amount && (q.amount->zero() || q.amount->negative()))
    return fail(errc::invalid_argument, "The amount must be greater than zero.", q.amount->decimal());
  auto what = withdrawal_order(q.wallet, q.amount);
  what.id = q.id;
  return pay(std::move(what));
}

/// On its way out; the chain still counts it as available.
token_amount wallet_service::leaving(const address& wallet) const {
  token_amount sum;
  for (auto& [id, m] : open)
    if (m.message.from == wallet && !m.settled && !m.landed())
      sum = sum + withdrawn_by(m.message);
  return sum;
}

/// Also of those that were promised escrow a moment ago, and have no records yet.
token_amount wallet_service::needed_for_deals(const address& wallet) {
  auto& s = senders[wallet];
  auto state = newest();
  bool committed = false;
  for (auto& id : s.promised) {
    look_at_deal(id);
    auto found = state->find<deal>(id);
    committed = committed || (found && *found);
  }
  bool coming = !s.promised.empty() && !committed && current_epoch() - s.promised_at <= time_to_commit;
  return reserved(wallet) + (coming ? s.promised_funds : token_amount{});
}

/// Its turn has come: no need of the same address is answered until the message is made, and then `leaving` counts.
task<cid> wallet_service::send_withdrawal(message_order what, std::string order_id) {
  WEIR_AWAIT(const auto market, ask(chain_time, chain, chain::get_market_balance{what.from}));
  const auto for_deals = needed_for_deals(what.from);
  const auto free = market.available() > for_deals ? market.available() - for_deals : token_amount{};
  const auto asked = filecoin::market::decode_withdrawal(what.params);
  const auto wanted = asked ? asked->amount : free;
  if (free.zero() || wanted > free)
    co_return not_free(what.from, market, for_deals, free, wanted);
  what.params = encode(filecoin::market::withdrawal{what.from, wanted});
  WEIR_AWAIT(auto sent, send_message(std::move(what), std::move(order_id)));
  co_return sent;
}

} // namespace weir
