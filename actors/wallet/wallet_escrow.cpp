// The market escrow: enough for every deal that is promised and not yet
// locked by the chain, filled by message when it runs low.
#include "actors/model/deals/plan.hpp"
#include "actors/wallet/wallet_state.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/records/belongings.hpp"

namespace weir {

using records::fact;

void wallet_service::look_at_deal(const deal_uuid& id) {
  auto found = newest()->find<deal>(id);
  if (!found || !*found)
    return;
  look_at((*found)->value);
}

void wallet_service::look_at(const deal& deal_now) {
  note_timed_out(deal_now);
  // Of an unknown deal the chain has either locked the price already or never will.
  if (deal_now.state == deal_state::intended || (deal_now.state == deal_state::proposed && !deal_now.fate_unknown))
    unpublished[deal_now.uuid] = {deal_now.client, funds_of(deal_now), deal_now.verified ? deal_now.padded_size : 0};
  else
    unpublished.erase(deal_now.uuid);
}

token_amount wallet_service::reserved(const address& wallet) const {
  token_amount sum;
  for (auto& [uuid, lock] : unpublished)
    if (lock.client == wallet)
      sum = sum + lock.funds;
  return sum;
}

task<nothing> wallet_service::want_escrow(const request_context&, const escrow_need& q) {
  WEIR_CHECK(require_chain());
  mark_sender(q.wallet);
  return senders[q.wallet].needs.emplace_back(need{q, {}}).answer.get_task();
}

/// Needs are served in order, so each sees what the earlier ones have reserved. After any message of the address the
/// missing amount is computed again, so that nothing is deposited twice.
task<nothing> wallet_service::serve_need(sender& s) {
  const auto n = s.needs.front().what;
  WEIR_AWAIT_RESULT(const auto is_covered, provide_escrow(n));
  if (is_covered && !*is_covered) {
    s.waits = is_held(n.wallet);
    co_return nothing{};
  }
  if (is_covered) {
    low.erase(n.wallet);
    s.promised = n.deals;
    s.promised_funds = n.amount;
    s.promised_at = current_epoch();
  }
  s.needs.front().answer(to_result(to_status(is_covered)));
  s.needs.pop_front();
  co_return nothing{};
}

/// Returns false if the need must wait for a message, which may be the deposit that this call has sent.
task<bool> wallet_service::provide_escrow(const escrow_need& n) {
  // Read before the balances, which may not show a message that lands meanwhile.
  const bool was_held = is_held(n.wallet), awaited_funds = awaits_funds(n.wallet);
  const auto withdrawn = leaving(n.wallet);
  WEIR_AWAIT(const auto market, ask(chain_time, chain, chain::get_market_balance{n.wallet}));
  for (const auto& id : std::exchange(senders[n.wallet].promised, {}))
    look_at_deal(id);
  const auto wanted = n.amount + reserved(n.wallet) + withdrawn;
  if (market.available() >= wanted) {
    if (wanted.zero() && market.escrow.zero())
      WEIR_AWAIT_CHECK(require_account(n.wallet));
    co_return true;
  }
  if (was_held || can_settle(n.wallet))
    co_return false;

  const auto missing = wanted - market.available();
  WEIR_AWAIT(const auto balance, ask(chain_time, chain, chain::get_balance{n.wallet}));
  const auto spendable = balance > options.gas_reserve ? balance - options.gas_reserve : token_amount{};
  if (spendable < missing && awaited_funds)
    co_return no_funds_yet(n.wallet);
  if (spendable < missing) {
    const auto needed = missing + options.gas_reserve;
    const auto text = "The wallet " + filecoin::to_text(n.wallet) + " lacks " + (needed - balance).fil()
                      + ": the escrow needs " + missing.fil() + " more, and " + options.gas_reserve.fil()
                      + " must stay in the wallet for gas.";
    say_low(n.wallet, text);
    co_return fail(errc::insufficient_funds, text, balance.fil(), needed.fil());
  }
  const auto amount = missing < options.least_refill ? std::min(options.least_refill, spendable) : missing;
  WEIR_AWAIT_CHECK(send_message(escrow_order(n.wallet, amount)));
  co_return false;
}

/// Providers reject even a free deal if the chain does not know its client.
task<nothing> wallet_service::require_account(const address& wallet) {
  WEIR_AWAIT_RESULT(const auto id, ask(chain_time, chain, chain::lookup_id{wallet}));
  if (id || id.error().code != errc::not_found)
    co_return to_result(to_status(id));
  if (awaits_funds(wallet))
    co_return no_funds_yet(wallet);
  const auto text = "The wallet " + filecoin::to_text(wallet)
                    + " does not exist on chain yet, so providers reject its deals. Send it any amount of FIL.";
  say_low(wallet, text);
  co_return fail(errc::insufficient_funds, text);
}

void wallet_service::say_low(const address& wallet, const std::string& words) {
  if (!low.insert(wallet).second)
    return;
  auto said = std::make_shared<bool>(false);
  auto build = [wallet, words, said](const records::reader& state) -> result<transaction_builder> {
    transaction_builder t;
    WEIR_TRY(auto owner, records::owner_of(state, wallet));
    if (!std::exchange(*said, true))
      t.say(event_kind::wallet_low, filecoin::to_text(wallet), std::move(owner), {fact("message", words)});
    return t;
  };
  run_detached(filecoin::to_text(wallet), commit(build));
}

task<cid> wallet_service::add_escrow(const request_context&, const escrow_once& q) {
  if (q.what.amount.zero() || q.what.amount.negative())
    return fail(errc::invalid_argument, "The amount must be greater than zero.", q.what.amount.decimal());
  auto what = escrow_order(q.what.wallet, q.what.amount);
  what.id = q.id;
  return pay(std::move(what));
}

} // namespace weir
