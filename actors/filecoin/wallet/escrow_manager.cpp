#include "actors/filecoin/wallet/escrow_manager.hpp"

#include "storage/filecoin/address_text.hpp"

namespace weir {

task<nothing> escrow_manager::request(const escrow_need& q) {
  WEIR_CHECK(chain_.require());
  schedule_(q.wallet);
  return queues_[q.wallet].needs.emplace_back(need{q, {}}).answer.get_task();
}

bool escrow_manager::can_serve(const address& wallet) {
  const auto& queue = queues_[wallet];
  return !queue.needs.empty() && !queue.waits;
}

/// Requests are served in order, so each sees what the earlier ones have reserved. After any message of the address the
/// missing amount is computed again, so that nothing is deposited twice.
task<nothing> escrow_manager::serve_next(const address& wallet) {
  auto& queue = queues_[wallet];
  const auto n = queue.needs.front().what;
  WEIR_AWAIT_RESULT(const auto is_covered, provide_escrow(n));
  if (is_covered && !*is_covered) {
    queue.waits = tracker_.is_blocked(n.wallet);
    co_return nothing{};
  }
  if (is_covered) {
    low_funds_.clear(n.wallet);
    reservations_.grant(n);
  }
  queue.needs.front().answer(to_result(to_status(is_covered)));
  queue.needs.pop_front();
  co_return nothing{};
}

/// Returns false if the request must wait for a message, which may be the deposit that this call has sent.
task<bool> escrow_manager::provide_escrow(const escrow_need& n) {
  // Read before the balances, which may not show a message that lands meanwhile.
  const bool was_blocked = tracker_.is_blocked(n.wallet), awaited_funds = funder_.awaits_funds(n.wallet);
  const auto withdrawn = tracker_.pending_withdrawals(n.wallet);
  WEIR_AWAIT(const auto market, chain_.ask(chain::get_market_balance{n.wallet}));
  reservations_.close_grant(n.wallet);
  const auto wanted = n.amount + reservations_.reserved_funds(n.wallet) + withdrawn;
  if (market.available() >= wanted) {
    if (wanted.zero() && market.escrow.zero())
      WEIR_AWAIT_CHECK(require_account(n.wallet));
    co_return true;
  }
  if (was_blocked || settler_.can_settle(n.wallet))
    co_return false;

  const auto missing = wanted - market.available();
  WEIR_AWAIT(const auto balance, chain_.ask(chain::get_balance{n.wallet}));
  const auto spendable = balance > options_.gas_reserve ? balance - options_.gas_reserve : token_amount{};
  if (spendable < missing && awaited_funds)
    co_return funder_.no_funds_yet(n.wallet);
  if (spendable < missing) {
    const auto needed = missing + options_.gas_reserve;
    const auto text = "The wallet " + filecoin::to_text(n.wallet) + " lacks " + (needed - balance).fil()
                      + ": the escrow needs " + missing.fil() + " more, and " + options_.gas_reserve.fil()
                      + " must stay in the wallet for gas.";
    low_funds_.report(n.wallet, text);
    co_return fail(errc::insufficient_funds, text, balance.fil(), needed.fil());
  }
  const auto amount = missing < options_.least_refill ? std::min(options_.least_refill, spendable) : missing;
  WEIR_AWAIT_CHECK(sender_.send(escrow_order(n.wallet, amount)));
  co_return false;
}

/// Providers reject even a free deal if the chain does not know its client.
task<nothing> escrow_manager::require_account(const address& wallet) {
  WEIR_AWAIT_RESULT(const auto id, chain_.ask(chain::lookup_id{wallet}));
  if (id || id.error().code != errc::not_found)
    co_return to_result(to_status(id));
  if (funder_.awaits_funds(wallet))
    co_return funder_.no_funds_yet(wallet);
  const auto text = "The wallet " + filecoin::to_text(wallet)
                    + " does not exist on chain yet, so providers reject its deals. Send it any amount of FIL.";
  low_funds_.report(wallet, text);
  co_return fail(errc::insufficient_funds, text);
}

} // namespace weir
