#include "node/operations/node/warm_checks.hpp"

#include "actors/model/cluster/context.hpp"
#include "actors/model/encryption/archive_records.hpp"
#include "actors/model/policy/policy.hpp"
#include "actors/model/providers/domains.hpp"
#include "actors/model/warm/automatic_moves.hpp"
#include "actors/model/warm/funds_moves.hpp"
#include "actors/model/warm/payer.hpp"
#include "actors/model/warm/requests.hpp"
#include "actors/model/warm/storage_rules.hpp"
#include "actors/model/warm/top_up.hpp"
#include "actors/support/service/ask_warm.hpp"
#include "storage/ethereum/text.hpp"

namespace weir::api {

namespace {

setup_check check_warm_contracts(const result<warm::contracts>& at) {
  constexpr std::string_view name = "warm-contracts";
  if (!at)
    return {name, check_status::failed, "The contracts cannot be read: " + at.error().message,
            "Use an endpoint of mainnet or Calibration that serves eth_call. Lotus needs Fevm.EnableEthRPC."};
  if (!at->is_known_version)
    return {name, check_status::warning,
            "Weir has not been checked against version " + at->version + " of the contracts.",
            "Upgrade Weir. Until then, confirm with `weir status` that new copies are proven."};
  return {name, check_status::ok, "The endpoint serves eth_call, and the contracts have version " + at->version + "."};
}

setup_check check_warm_gas(const warm::account_record& account, const std::string& payer) {
  if (!account.fil.zero() && account.fil < account.costs.message_gas)
    return {"warm-gas", check_status::warning,
            payer + " has " + account.fil.fil() + ", and its last message needed " + account.costs.message_gas.fil()
                + ".",
            "Send a little FIL to " + payer + "."};
  if (!warm::lacks_gas(account))
    return {"warm-gas", check_status::ok, payer + " has " + account.fil.fil() + "."};
  return {"warm-gas", account.funds.zero() ? check_status::failed : check_status::warning,
          payer + " has " + (account.fil.zero() ? "no FIL" : "only " + account.fil.fil())
              + ", so it cannot deposit or withdraw.",
          "Send a little FIL to " + payer + "."};
}

/// For an account that has no costs yet, from which an amount would follow.
std::string first_deposit_text(const warm::account_record& account, const std::string& payer, bool is_automatic) {
  if (is_automatic)
    return "Send USDFC to " + payer + ". The node deposits it. `weir estimate DIR` shows what your data needs.";
  return (account.tokens.zero() ? "Send USDFC to " + payer + ", and run" : std::string{"Run"})
         + " `weir wallet deposit AMOUNT`. `weir estimate DIR` shows what your data needs.";
}

setup_check check_warm_funds(const warm::account_record& account, const std::string& payer,
                             const std::optional<warm::top_up>& top_up, bool is_automatic) {
  constexpr std::string_view name = "warm-funds";
  const auto detail = warm::rounded_usdfc_text(account.available) + " of the deposit is free, and the wallet has "
                      + warm::rounded_usdfc_text(account.tokens) + "." + (top_up ? " " + top_up->deadline_text() : "");
  const auto fix = top_up ? top_up->instruction : first_deposit_text(account, payer, is_automatic);
  if (account.available.zero() || account.is_in_debt(account.read_at))
    return {name, check_status::failed, detail, fix};
  if (account.problem.code == errc::insufficient_funds)
    return {name, check_status::warning, detail + " " + account.problem.message, fix};
  const auto first_sets = (account.set_price + account.costs.reserve) * token_amount{default_warm_copies};
  if (account.rent.zero() && account.available <= first_sets)
    return {name, check_status::warning,
            detail + " The first two copies need more than " + warm::rounded_usdfc_text(first_sets) + ".", fix};
  return {name, check_status::ok, detail + (top_up ? " " + top_up->instruction : "")};
}

setup_check check_warm_allowance(const warm::account_record& account, bool is_automatic) {
  constexpr std::string_view name = "warm-allowance";
  const auto detail = "The service may charge " + warm::rounded_usdfc_text(account.rent_allowance)
                      + " more a month, and lock " + warm::rounded_usdfc_text(account.lockup_allowance) + " more.";
  if (account.rent_allowance > account.set_price
      && account.lockup_allowance > account.set_price + account.costs.reserve)
    return {name, check_status::ok, detail};
  return {name, account.rent.zero() ? check_status::failed : check_status::warning,
          detail + " That is too little for another data set.",
          is_automatic ? "The next deposit raises the allowance. The node makes one when USDFC arrives."
                       : "Each `weir wallet deposit` raises the allowance."};
}

result<setup_check> check_warm_providers(const records::reader& state) {
  std::size_t usable = 0;
  WEIR_CHECK(state.each<provider>([&usable](const stored<provider>& p) {
    if (p.value.is_warm() && p.value.reachable)
      ++usable;
  }));
  const auto detail = "Approved or named providers that respond: " + std::to_string(usable) + ".";
  if (usable >= default_warm_copies)
    return setup_check{"warm-providers", check_status::ok, detail};
  return setup_check{"warm-providers", usable == 0 ? check_status::failed : check_status::warning, detail,
                     "`weir provider ls` shows why the others cannot be used."};
}

result<setup_check> check_warm_domains(const records::reader& state) {
  constexpr std::string_view name = "warm-domains";
  WEIR_TRY(const auto sets, state.list<warm::set_record>());
  std::vector<provider> usable, holders;
  WEIR_CHECK(state.each<provider>([&](const stored<provider>& p) {
    if (p.value.is_warm() && p.value.reachable)
      usable.push_back(p.value);
    if (std::ranges::any_of(sets, [&p](const auto& s) { return s.value.is_open() && s.value.provider == p.value.id; }))
      holders.push_back(p.value);
  }));
  for (const auto* group : {&usable, &holders})
    if (group->size() > 1 && count_domains(*group) == 1)
      return setup_check{
          name, check_status::warning,
          std::string{group == &usable ? "All providers that respond" : "All providers with copies"}
              + " are in the domain " + provider_domain(group->front()) + ", so one company probably holds every copy.",
          "Keep another copy elsewhere. New copies go to a second domain once one is usable: see `weir provider ls`."};
  return setup_check{name, check_status::ok,
                     "Providers that respond and share no registered domain: " + std::to_string(count_domains(usable))
                         + "."};
}

/// Only the leader reads the chain for the account. A follower uses the leader's last reading.
task<warm::account_record> current_warm_account(const context& c) {
  if (!c.node->cluster || c.node->cluster->leading)
    return c.ask(warm::read_account{.from_chain = true, .with_providers = true});
  WEIR_TRY(auto known, c.newest()->get<warm::account_record>(warm::account_record::key));
  return std::move(known.value);
}

} // namespace

task<warm_findings> check_warm_storage(context c) {
  warm_findings found;
  WEIR_CO_TRY(found.is_default,
              warm::resolves_to_warm(*c.newest(), c.node->actors.archive.get(), storage_choice::inherit));
  WEIR_CO_TRY(const bool in_use, warm::is_account_in_use(*c.newest()));
  if (!found.is_default && !in_use)
    co_return found;
  WEIR_AWAIT_RESULT(const auto at, ask_warm(c.self, c.node->chain, warm::get_contracts{.refresh = true}));
  found.checks.push_back(check_warm_contracts(at));
  if (!at)
    co_return found;
  WEIR_AWAIT(const auto account, current_warm_account(c));
  const auto payer = ethereum::address_text(eth_address::from_filecoin(account.payer).value_or({}));
  found.checks.push_back(check_warm_gas(account, payer));
  WEIR_CO_TRY(const auto settings, effective_archive_settings(*c.newest(), c.node->actors.archive.get()));
  if (settings.is_rent_ended) {
    found.checks.push_back({"warm-funds", check_status::skipped, "The rent was ended."});
    co_return found;
  }
  const bool auto_deposit = cluster::is_auto_deposit_on(*c.newest(), c.node->actors.archive.get());
  auto read = [state = c.newest(), account, auto_deposit, chain = evidence_of(c.node->world)] {
    return warm::read_top_up(*state, account, auto_deposit, chain);
  };
  WEIR_AWAIT(const auto top_up, c.run_blocking(pool_lane::read, std::move(read)));
  WEIR_CO_TRY(const bool is_automatic, warm::deposits_automatically(*c.newest(), auto_deposit));
  found.checks.push_back(check_warm_funds(account, payer, top_up, is_automatic));
  found.checks.push_back(check_warm_allowance(account, is_automatic));
  if (auto_deposit && !is_automatic)
    found.checks.push_back({"warm-deposit", check_status::warning,
                            "The node has no budget, so `auto-deposit` deposits nothing.",
                            "Run `weir warm budget AMOUNT`."});
  WEIR_CO_TRY(auto providers, check_warm_providers(*c.newest()));
  found.checks.push_back(std::move(providers));
  WEIR_CO_TRY(auto domains, check_warm_domains(*c.newest()));
  found.checks.push_back(std::move(domains));
  co_return found;
}

void skip_market_problems(std::vector<setup_check>& checks) {
  for (auto& one : checks)
    if (!one.fix.empty()
        && (one.name == "events" || one.name == "funds" || one.name == "public-url" || one.name == "providers"))
      one = {one.name, check_status::skipped, "This matters only for market deals. " + one.detail};
}

} // namespace weir::api
