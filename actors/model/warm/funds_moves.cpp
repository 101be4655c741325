#include "actors/model/warm/funds_moves.hpp"

#include "actors/model/warm/payer.hpp"

#include <algorithm>

namespace weir::warm {

std::string purpose_of(const move_funds& q) {
  if (q.is_deposit)
    return q.is_automatic ? "warm-auto-deposit" : "warm-deposit";
  return q.recipient.empty() ? "warm-withdraw" : "warm-send";
}

result<token_amount> withdrawable(const funds_snapshot& funds, const account& seen,
                                  const std::optional<token_amount>& wanted) {
  const auto kept = seen.rent_per_epoch * token_amount{epochs_per_day} + held_for_removals(funds);
  const auto most = std::max(seen.available - kept, token_amount{});
  auto amount = wanted.value_or(most);
  if (amount.zero() || amount > most)
    return fail(errc::insufficient_funds,
                usdfc_text(most) + " can be withdrawn. The rest is locked until its data sets have ended.",
                most.decimal(), amount.decimal());
  return amount;
}

result<ethereum::contract_call> transfer_of(const contracts& at, const account& seen, const move_funds& q) {
  WEIR_TRY(const auto to, eth_address::from_filecoin(q.recipient));
  const std::array dead_ends{eth_address{}, at.token, at.payments, at.service, at.view, at.verifier, at.registry};
  if (std::ranges::count(dead_ends, to) > 0)
    return fail(errc::invalid_argument, "The recipient is the zero address or a contract of warm storage, where the "
                                        "USDFC would be lost. To pay rent, use `weir wallet deposit`.");
  const auto amount = q.amount.value_or(seen.tokens);
  if (amount.zero() || amount > seen.tokens)
    return fail(errc::insufficient_funds,
                "The wallet has " + usdfc_text(seen.tokens)
                    + ". Deposited funds come back to it with `weir wallet withdraw allUSDFC`.",
                seen.tokens.decimal(), amount.decimal());
  return ethereum::transfer_call(at, to, amount);
}

result<token_amount> sendable_fil(const account_record& account) {
  if (!account.funds.zero())
    return fail(errc::precondition, "The account of warm storage still has a deposit, and needs its FIL for gas. Run "
                                    "`weir warm end --wait` first.");
  // The last message may not have been charged yet.
  const auto reserve = token_amount{min_gas_reserve} + account.costs.message_gas * token_amount{2};
  if (account.fil <= reserve)
    return fail(errc::insufficient_funds,
                "The account of warm storage has " + account.fil.fil()
                    + ", which is no more than the reserve for gas. To send from another address, give an amount.",
                account.fil.decimal(), reserve.decimal());
  return account.fil - reserve;
}

bool lacks_gas(const account_record& account) {
  return account.fil < std::max(account.costs.message_gas, token_amount{min_gas_reserve});
}

} // namespace weir::warm
