#include "actors/filecoin/deals/maker/plan_funding.hpp"

#include "actors/model/budgets/budget.hpp"
#include "actors/model/wallet/requests.hpp"
#include "storage/filecoin/address_text.hpp"

namespace weir {

namespace {

constexpr std::chrono::minutes slow_deposit_after{3};
/// New data leaves the price of the renewals that fall due within this time.
constexpr epoch_delta wallet_horizon = 30 * epochs_per_day;

/// Returns the pending message of the address that has the lowest nonce.
std::optional<chain_message> first_pending_message(const records::reader& state, const address& from) {
  std::optional<chain_message> found;
  auto seen = state.each<chain_message>([&](const stored<chain_message>& m) {
    bool open = m.value.state == message_state::intended || m.value.state == message_state::sent;
    if (open && !m.value.problem.any() && m.value.from == from && (!found || m.value.nonce < found->nonce))
      found = m.value;
  });
  return seen ? found : std::nullopt;
}

} // namespace

task<address> plan_funding::payer_of(const target_plan& p) {
  if (p.terms.warm) // one account pays for all warm copies, so they share one line
    return address::from_id(0);
  if (!p.terms.client.empty())
    return p.terms.client;
  return service_.ask(get_default_address{});
}

void plan_funding::mark_next_in_line() {
  while (const auto next = payers_.called())
    scheduler_.mark_target(*next);
}

task<nothing> plan_funding::keep_to_funds(target_plan& p) {
  WEIR_AWAIT_RESULT(const auto funded, fund_intents(p));
  if (funded || funded.error().code != errc::insufficient_funds || p.upkeep == 0 || p.upkeep >= p.intents.size())
    co_return funded;
  p.over_budget = funded.error();
  budgets_.trim_plan(p, p.upkeep);
  WEIR_AWAIT_CHECK(fund_intents(p));
  co_return nothing{};
}

/// Escrow comes last, so that no FIL is locked for deals that a quota refuses or whose DataCap is missing.
task<nothing> plan_funding::fund_intents(const target_plan& p) {
  token_amount funds;
  std::vector<deal_uuid> ids;
  for (const auto& intent : p.intents) {
    funds = funds + funds_of(intent);
    ids.push_back(intent.uuid);
  }
  WEIR_CO_CHECK(budgets_.keep_to_spending_quota(p, funds));
  if (p.terms.verified)
    WEIR_AWAIT_CHECK(service_.ask(datacap_need{p.client, p.what.padded_size, ids}));
  token_amount for_upkeep;
  if (p.upkeep < p.intents.size() && !funds.zero()) {
    const budgets::budget_scope scope{budgets::budget_scope::kind::wallet, filecoin::to_text(p.client), wallet_horizon};
    WEIR_CO_TRY(for_upkeep, budgets_.kept_free(p, scope));
  }
  const auto waiting_payer = std::make_shared<const address>(p.client);
  service_.run_detached(plan_scheduler::item_of(p.key), explain_slow_deposit(p.key, waiting_payer));
  const escrow_need need{p.client, funds + for_upkeep, ids};
  WEIR_AWAIT_RESULT(const auto covered, service_.ask(need));
  if (covered || covered.error().code != errc::insufficient_funds)
    co_return covered;
  auto why = covered.error();
  why.message += upkeep_text(for_upkeep);
  co_return why;
}

/// Shows which message the plan waits for, which can take an hour. `waiting_payer` expires when the wait ends.
task<nothing> plan_funding::explain_slow_deposit(promise_key key, std::weak_ptr<const address> waiting_payer) {
  WEIR_AWAIT_CHECK(service_.delay(slow_deposit_after));
  const auto payer = waiting_payer.lock();
  const auto m = payer ? first_pending_message(*service_.newest(), *payer) : std::nullopt;
  if (!m)
    co_return nothing{};
  const auto why =
      fail(errc::overloaded, "The deals are waiting for a deposit into the market escrow: message " + m->cid.text()
                                 + " from " + filecoin::to_text(*payer) + " has not been executed yet.");
  WEIR_AWAIT_CHECK(scheduler_.show_problem(key, why));
  co_return nothing{};
}

} // namespace weir
