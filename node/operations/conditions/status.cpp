// The status of the node, its conditions, and muting them.
#include "actors/health/alert_test.hpp"
#include "actors/model/encryption/archive_records.hpp"
#include "actors/model/policy/policy.hpp"
#include "actors/model/vaults/vault_records.hpp"
#include "actors/model/wallet/requests.hpp"
#include "actors/model/warm/funds_moves.hpp"
#include "actors/model/warm/requests.hpp"
#include "actors/model/warm/storage_rules.hpp"
#include "actors/model/warm/tables.hpp"
#include "actors/model/warm/top_up.hpp"
#include "actors/store/holdings/usage.hpp"
#include "node/operations/collections/user_collections.hpp"
#include "node/operations/conditions/conditions.hpp"
#include "node/operations/core/operation.hpp"
#include "node/operations/summary/transfers_view.hpp"
#include "storage/filecoin/address_text.hpp"

#include <algorithm>

namespace weir::api::condition_ops {

constexpr std::size_t max_listed = 1000;

struct condition_list {
  std::vector<attention_item> items;
  std::uint64_t serious = 0;

  static condition_list of(const std::vector<condition>& all) {
    return {{all.begin(), all.begin() + static_cast<std::ptrdiff_t>(std::min(all.size(), max_listed))},
            static_cast<std::uint64_t>(std::ranges::count_if(all, &condition::is_alarm))};
  }
  void describe(schema::builder& f) {
    f.named("Conditions");
    f("items", items, "One for each id, the most urgent first. At most 1,000.");
    f("serious", serious, "The number of those that are serious and not muted.");
  }
};

task<condition_list> list(const context& c, const no_request&) {
  return read_conditions(c).map([](const condition_report& report) { return condition_list::of(report.conditions); });
}

struct monthly_bill {
  token_amount market, warm;
  void describe(schema::builder& f) {
    f.named("MonthlyBill");
    f("market", market, "The price of the running market deals for 30 days, in attoFIL, without gas.");
    f("warm", warm, "The rent and fees of warm storage for 30 days, in attoUSDFC.");
  }
};

struct next_step {
  std::string code, text, command;
  void describe(schema::builder& f) {
    f.named("NextStep");
    f("code", code).one_of("chain wallet funds data");
    f("text", text);
    f("command", command);
  }
};

struct quota_view {
  std::uint64_t limit = 0, used = 0;
  void describe(schema::builder& f) {
    f.named("QuotaUse");
    f("limit", limit);
    f("used", used);
  }
};

struct status_view {
  data_verdict verdict = data_verdict::safe;
  verdict_dates dates{};
  health::content_sum contents{};
  condition_list conditions{};
  std::optional<monthly_bill> bill{};
  bool is_encrypted = false;
  std::optional<next_step> step{};
  std::optional<transfers_view> transfers{};
  health::content_sum affected{};
  std::optional<warm::top_up> top_up{};
  std::optional<collection_totals> user_collections{};
  std::optional<quota_view> quota{};
  bool needs_vault = false;
  void describe(schema::builder& f) {
    f.named("Status");
    schema::describe_verdict(f, verdict, dates);
    f("contents", contents);
    f("conditions", conditions.items, "One for each id, the most urgent first. At most 1,000.");
    f("serious", conditions.serious, "The number of conditions that are serious and not muted.");
    f("bill", bill, "Of the whole node. Only for the operator, and null if the records cannot be read.");
    f("encrypted", is_encrypted, "Whether new data without a choice of its own is encrypted.");
    f("nextStep", step, "What a node that is not set up, unfunded or empty needs next.");
    f("transfers", transfers, "What the node has left to send to providers. Only for the operator.");
    f("affected", affected, "The contents that have the node's verdict.");
    f("topUp", top_up,
      "What to pay for warm storage, where, and by when. Only for the operator, and while there are costs.");
    describe_user_collections(f, user_collections);
    f("quota", quota, "What the caller may store and has stored, in bytes. Null without a quota.");
    f("needsVault", needs_vault, "The node has no network, and keeps its data in vaults.");
  }
};

health::content_health health_of_verdict(data_verdict verdict) {
  using enum health::content_health;
  constexpr std::array by_verdict{replicated, in_progress, unprotected, under_replicated, lost};
  return by_verdict.at(static_cast<std::size_t>(verdict));
}

/// An imported deal is paid by its own client.
result<monthly_bill> read_bill(const records::reader& state) {
  monthly_bill bill;
  WEIR_CHECK(state.each<deal>([&bill](const stored<deal>& d) {
    if (is_good(d.value.state) && d.value.state >= deal_state::published && !d.value.imported)
      bill.market = bill.market + d.value.price_per_epoch;
  }));
  bill.market = bill.market * token_amount{static_cast<std::uint64_t>(30 * epochs_per_day)};
  WEIR_TRY(const auto account, state.find<warm::account_record>(warm::account_record::key));
  if (account)
    bill.warm = account->value.monthly_cost();
  return bill;
}

result<std::optional<quota_view>> read_own_quota(const context& c) {
  const auto state = c.newest();
  WEIR_TRY(const auto limit, accounts::quota_of(*state, c.who.owner));
  if (limit == 0)
    return std::optional<quota_view>{};
  WEIR_TRY(const auto used, accounts::usage_of(*state, *c.node->commits.records, c.who.owner));
  return std::optional{quota_view{limit, used.bytes}};
}

/// For an account without a deposit. Its wallet is read again, because its owner may just have sent the money.
task<std::optional<next_step>> find_funding_step(context c, warm::account_record known) {
  using step = std::optional<next_step>;
  constexpr std::chrono::seconds chain_timeout{3};
  const task_promise<warm::account_record> first;
  c.ask(warm::read_account{.from_chain = true}).then(first);
  delay(c.self, c.node->actors.timer, chain_timeout).map([known](nothing) { return known; }).then(first);
  WEIR_AWAIT_RESULT(const auto read, first.get_task());
  const auto account = read.value_or(known);
  const bool is_automatic = cluster::is_auto_deposit_on(*c.newest(), c.node->actors.archive.get());
  if (!account.funds.zero())
    co_return step{};
  if (account.tokens.zero() && is_automatic)
    co_return step{
        {"funds", "Send USDFC and a little FIL to the node's account. The node deposits the USDFC.", "weir warm"}};
  if (account.tokens.zero())
    co_return step{{"funds",
                    "Send USDFC and a little FIL to the account that `weir warm` shows, and deposit the USDFC.",
                    "weir wallet deposit 10USDFC"}};
  if (warm::lacks_gas(account))
    co_return step{{"funds", "The USDFC has arrived. Its deposit needs a little FIL for gas.", "weir warm"}};
  co_return is_automatic ? step{{"funds", "The USDFC has arrived, and the node is depositing it.", "weir warm"}}
                         : step{{"funds", "The USDFC has arrived. Deposit it.", "weir wallet deposit AMOUNT"}};
}

/// Only a node that pays for nothing yet asks the chain. One that runs out of funds later has a condition.
task<std::optional<next_step>> find_setup_step(context c, monthly_bill bill) {
  using step = std::optional<next_step>;
  constexpr std::chrono::seconds balance_timeout{3};
  WEIR_CO_TRY(const bool has_vaults, vaults::has_vaults(*c.newest()));
  if (!c.node->has_network() && has_vaults)
    co_return step{};
  if (!c.node->has_network())
    co_return step{{"chain",
                    "Add a vault with `weir vault add NAME DIR`, or connect the node to a chain. Until then, its data "
                    "is only on this machine.",
                    "weir node --chain URL"}};
  if (!bill.market.zero() || !bill.warm.zero())
    co_return step{};
  const auto state = c.newest();
  WEIR_CO_TRY(const auto wallets, state->list<wallet_address>());
  WEIR_CO_TRY(const auto account, state->find<warm::account_record>(warm::account_record::key));
  WEIR_CO_TRY(const bool is_warm,
              warm::resolves_to_warm(*state, c.node->actors.archive.get(), storage_choice::inherit));
  const auto payer =
      std::ranges::find_if(wallets, [](const auto& w) { return w.value.is_default && w.value.instance.value.empty(); });
  WEIR_CO_TRY(const auto settings, effective_archive_settings(*state, c.node->actors.archive.get()));
  if (is_warm && (settings.is_rent_ended || (account && !account->value.funds.zero())))
    co_return step{};
  if (payer == wallets.end())
    co_return step{{"wallet", "Create the node's wallet.", "weir wallet new"}};
  if (is_warm) {
    WEIR_AWAIT(auto funding, find_funding_step(c, account ? account->value : warm::account_record{}));
    co_return funding;
  }
  const list_balances request{std::vector{payer->value.addr}, balance_timeout};
  WEIR_AWAIT(const auto balances, c.ask(request));
  if (!balances.empty() && balances[0].balance.zero() && balances[0].market.escrow.zero())
    co_return step{{"funds", "Send FIL to " + filecoin::to_text(payer->value.addr) + ", which pays for the deals.",
                    "weir estimate DIR"}};
  co_return step{};
}

/// It answers with the conditions even if the rest cannot be read.
task<status_view> get_status(const context& c, const no_request&) {
  WEIR_AWAIT(const auto report, read_conditions(c));
  const auto& summary = report.summary;
  status_view view{summary.verdict, summary.dates, summary.contents, condition_list::of(report.conditions)};
  if (const auto settings = effective_archive_settings(*c.newest(), c.node->actors.archive.get())) {
    view.is_encrypted = settings->encrypt;
    view.needs_vault = settings->needs_vault;
  }
  view.transfers = read_transfers(c);
  view.affected = summary.of(health_of_verdict(summary.verdict));
  WEIR_AWAIT(view.user_collections, read_user_collections(c));
  const auto read_quota = [c] { return read_own_quota(c); };
  WEIR_AWAIT_RESULT(const auto quota, c.run_blocking(pool_lane::read, read_quota));
  view.quota = quota.value_or(std::nullopt);
  if (c.who.admin) {
    const auto read_top_up = [state = c.newest(), archive = c.node->actors.archive,
                              chain = evidence_of(c.node->world)] {
      return warm::read_top_up(*state, cluster::is_auto_deposit_on(*state, archive.get()), chain);
    };
    WEIR_AWAIT_RESULT(const auto top_up, c.run_blocking(pool_lane::read, read_top_up));
    view.top_up = top_up.value_or(std::nullopt);
    const auto read = [state = c.newest()] { return read_bill(*state); };
    WEIR_AWAIT_RESULT(const auto bill, c.run_blocking(pool_lane::read, read));
    if (bill) {
      view.bill = *bill;
      WEIR_AWAIT_RESULT(const auto step, find_setup_step(c, *bill));
      view.step = step.value_or(std::nullopt);
    }
  }
  if (!view.step && summary.contents.count == 0 && c.who.instance.value.empty())
    view.step = {"data", "Store a folder.", "weir sync DIR NAME"};
  co_return view;
}

operations table() {
  return {
      define<get_status>("node.status", "GET /status", allow::reader,
                         "Show the verdict, the conditions, the monthly bill and the next step."),
      define<list>("conditions.list", "GET /conditions", allow::reader,
                   "List what needs a person. The operator sees the node's conditions and every user's."),
      define<health::mute_request>("conditions.mute", "POST /conditions/mute", allow::admin,
                                   "Keep one condition from stopping the heartbeat and from sending alerts.",
                                   {.description =
                                        "The mute ends with the condition, and that of a loss when more is lost. In a "
                                        "cluster it applies to this member."})
          .local(),
      define<health::unmute_request>("conditions.unmute", "POST /conditions/unmute", allow::admin,
                                     "End the mute of a condition.")
          .local(),
      define<health::test_alerts>("alerts.test", "POST /alerts/test", allow::admin,
                                  "Send a test alert in each way that is set, and report what happened.")
          .local(),
  };
}

} // namespace weir::api::condition_ops
