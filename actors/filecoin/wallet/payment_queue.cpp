#include "actors/filecoin/wallet/payment_queue.hpp"

#include "storage/filecoin/address_text.hpp"
#include "storage/filecoin/market.hpp"

namespace weir {

namespace {

/// How long an order may wait for the earlier messages of its address. It is shorter than the caller's timeout.
constexpr std::chrono::seconds max_queue_time{45};
const token_amount gas_of_a_message{1'000'000'000'000'000ull}; ///< attoFIL that have to stay (0.001 FIL)

error not_free(const address& wallet, const market_balance& market, const token_amount& for_deals,
               const token_amount& free, const token_amount& wanted) {
  auto text = "Of the " + market.escrow.fil() + " that " + filecoin::to_text(wallet) + " has in the market escrow, "
              + free.fil() + " can be withdrawn: " + market.locked.fil() + " is locked for on-chain deals, and "
              + for_deals.fil() + " is reserved for pending deals.";
  if (wanted > free)
    text += " " + (wanted - free).fil() + " is missing.";
  return fail(errc::insufficient_funds, text, wanted.fil(), free.fil());
}

} // namespace

task<cid> payment_queue::pay(message_order what) {
  WEIR_CO_CHECK(chain_.require());
  auto o = std::make_shared<order>();
  o->id = what.id;
  WEIR_CO_TRY(auto earlier, sender_.sent_before(what));
  if (!earlier.empty())
    co_return earlier;
  o->what = what;
  run_after(host_.self(), host_.env().commits.timer, max_queue_time,
            [this, weak = std::weak_ptr{o}] { expire_order(weak.lock()); });
  WEIR_AWAIT(const auto balance, chain_.ask(chain::get_balance{what.from}));
  const auto needed = what.value + gas_of_a_message;
  if (balance < needed)
    co_return fail(errc::insufficient_funds,
                   "The address " + filecoin::to_text(what.from) + " lacks " + (needed - balance).fil()
                       + " for the amount and its gas.",
                   balance.fil(), needed.fil());
  schedule_(what.from);
  WEIR_AWAIT(auto sent, orders_[what.from].emplace_back(std::move(o))->answer.get_task());
  co_return sent;
}

task<nothing> payment_queue::serve_next(const address& from) {
  auto& queue = orders_[from];
  const auto o = std::move(queue.front());
  queue.pop_front();
  WEIR_AWAIT_RESULT(const auto sent,
                    is_withdrawal(o->what) ? send_withdrawal(o->what, o->id) : sender_.send(o->what, o->id));
  o->answer(sent);
  co_return nothing{};
}

/// The caller will give up and repeat its request, so an order that has not begun must not be paid later.
void payment_queue::expire_order(const std::shared_ptr<order>& o) {
  if (o && std::erase(orders_[o->what.from], o) > 0)
    o->answer(
        fail(errc::overloaded, "Another message from " + filecoin::to_text(o->what.from)
                                   + " is still pending, so nothing was sent. Try again when it has been executed."));
}

/// Withdraws escrow that neither the chain has locked nor a pending deal needs. No escrow request of the address is
/// answered until the message is made, and from then on it counts as a pending withdrawal.
task<cid> payment_queue::send_withdrawal(message_order what, std::string order_id) {
  WEIR_AWAIT(const auto market, chain_.ask(chain::get_market_balance{what.from}));
  const auto for_deals = reservations_.needed_for_deals(what.from);
  const auto free = market.available() > for_deals ? market.available() - for_deals : token_amount{};
  const auto asked = filecoin::market::decode_withdrawal(what.params);
  const auto wanted = asked ? asked->amount : free;
  if (free.zero() || wanted > free)
    co_return not_free(what.from, market, for_deals, free, wanted);
  what.params = encode(filecoin::market::withdrawal{what.from, wanted});
  WEIR_AWAIT(auto sent, sender_.send(std::move(what), std::move(order_id)));
  co_return sent;
}

} // namespace weir
