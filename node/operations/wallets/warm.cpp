// Warm Storage: the account, its data sets, deposits, withdrawals and the budgets for rent.
#include "actors/filecoin/warm/funds_service.hpp"
#include "actors/model/accounts/users.hpp"
#include "actors/model/budgets/budget_usage.hpp"
#include "actors/model/encryption/archive_records.hpp"
#include "actors/model/ffs/instances.hpp"
#include "actors/model/policy/policy.hpp"
#include "actors/model/warm/account_rules.hpp"
#include "actors/model/warm/funds_moves.hpp"
#include "actors/model/warm/leaving.hpp"
#include "actors/model/warm/payer.hpp"
#include "actors/model/warm/requests.hpp"
#include "actors/model/warm/storage_rules.hpp"
#include "actors/model/warm/top_up.hpp"
#include "node/operations/wallets/payments.hpp"
#include "storage/ethereum/text.hpp"

namespace weir::api::warm_ops {

struct set_view : warm::set_record {
  void describe(schema::builder& f) {
    f.named("WarmSet");
    f("id", id, "The `set` of its deals.");
    f("provider", provider);
    f("dataSet", data_set, "Its id on chain; 0 until that is final.");
    f("indexed", indexed, "The provider announces its blocks to IPFS.");
    f("pieces", pieces);
    f("unknownPieces", unknown_pieces, "Pieces that the node has no record of. They are kept.");
    f("provenAt", proven_at, "The end of the last proven period, or -1.");
    f("unprovenSince", unproven_since, "The end of the first unproven period after it, or -1.");
    f("closedAt", closed_at, "When the node decided to end it, or -1.");
    f("end", end, "The epoch at which it ends once it is terminated, or -1.");
  }
};

struct rent_budget_view {
  owner_id owner;
  token_amount limit, used;
  void describe(schema::builder& f) {
    f.named("RentBudget");
    f("owner", owner, "Empty for the whole node.");
    f("limit", limit, "In attoUSDFC per month.");
    f("used", used, "A month of rent, and the fees of the last 30 days.");
  }
};

struct account_view : warm::account_record {
  storage_choice storage = storage_choice::market;
  std::string eth_text;
  std::vector<set_view> sets;
  std::vector<rent_budget_view> budgets;
  token_amount monthly_cost;
  bool is_only_catalog = false, is_ended = false;
  std::optional<warm::top_up> top_up{};
  std::optional<token_amount> instance_budget{};
  void describe(schema::builder& f) {
    f.named("WarmAccount");
    f("storage", storage, "The node's default kind of copies.");
    f("address", payer, "The f410 form of the account.");
    f("ethAddress", eth_text, "The 0x form of the account.");
    f("readAt", read_at,
      "The epoch at which the amounts were read. -1: the chain was not asked, and they are unknown.");
    f("fil", fil, "In the wallet, in attoFIL. All other amounts are in attoUSDFC.");
    f("tokens", tokens, "In the wallet.");
    f("funds", funds, "Deposited, including the locked funds.");
    f("available", available, "The part of `funds` that is not locked.");
    f("rent", rent, "Per month, including `rentRise`.");
    f("rentAllowance", rent_allowance, "The further rent per month that the service may charge.");
    f("lockupAllowance", lockup_allowance, "The further funds that the service may lock.");
    f("topUpBy", top_up_by,
      "The epoch at which the available funds run out at `monthlyCost`, with the data that waits, or -1.");
    f("keptUntil", kept_until, "The epoch until which the locked funds pay after that, or -1.");
    f("tibPrice", tib_price, "Per TiB and month.");
    f("setPrice", set_price, "Per data set and month.");
    f("contractVersion", contract_version);
    f("problem", problem);
    f("sets", sets, "The data sets that have not been settled.");
    f("budgets", budgets);
    f("monthlyCost", monthly_cost, "The forecast for 30 days: `rent` and `monthlyFees`.");
    f("monthlyFees", costs.monthly_fees, "The fees for 30 days if the recent additions and removals go on.");
    f("recentFees", costs.recent_fees, "The fees of the last 30 days, at the current prices.");
    f("rentRise", costs.rent_rise, "The part of `rent` that higher prices add with the next change of each data set.");
    f("reserves", costs.reserves, "The locked funds from which the data sets pay fees.");
    f("nextRefill", costs.next_refill, "The available funds that the next refill of reserves takes.");
    f("messageGas", costs.message_gas, "The most attoFIL that the account's last message could cost.");
    f("onlyCatalog", is_only_catalog, "No data is left, and the rent goes on for the catalog.");
    f("ended", is_ended, "The rent was ended, and the funds are withdrawn as they become free.");
    f("topUp", top_up, "What to pay, where, and by when. Null while there are no costs.");
    f("newInstanceBudget", instance_budget, "The budget that each new FFS instance gets.").omit_empty();
  }
};

struct get_request {
  bool refresh = false;
  void describe(schema::builder& f) {
    f("refresh", refresh, "Ask the chain even if the node does not use warm storage, and fail if it does not answer.");
  }
};

result<account_view> view_of(const records::reader& state, const archive_context* archive,
                             const warm::account_record& account, const chain_evidence& chain) {
  account_view view{account};
  view.rent = account.rent + account.costs.rent_rise;
  view.monthly_cost = account.monthly_cost();
  view.top_up_by = warm::end_of_free_funds(account);
  WEIR_TRY(view.top_up, warm::read_top_up(state, account, cluster::is_auto_deposit_on(state, archive), chain));
  WEIR_TRY(const bool is_warm, warm::resolves_to_warm(state, archive, storage_choice::inherit));
  view.storage = is_warm ? storage_choice::warm : storage_choice::market;
  WEIR_TRY(const auto payer, eth_address::from_filecoin(account.payer));
  view.eth_text = ethereum::address_text(payer);
  WEIR_CHECK(state.each<warm::set_record>([&view](const stored<warm::set_record>& s) {
    if (!s.value.settled)
      view.sets.push_back({s.value});
  }));
  WEIR_TRY(const auto settings, effective_archive_settings(state, archive));
  view.is_ended = settings.is_rent_ended;
  if (settings.catalog && !account.rent.zero()) {
    WEIR_TRY(const bool has_data, warm::has_data(state));
    view.is_only_catalog = !has_data;
  }
  WEIR_TRY(auto budgets, state.list<warm::rent_budget>());
  std::erase_if(budgets, [](const auto& b) { return b.value.owner.value == warm::waived_budget_key; });
  const auto is_default = [](const auto& b) { return b.value.owner.value == warm::new_instance_budget_key; };
  if (const auto found = std::ranges::find_if(budgets, is_default); found != budgets.end()) {
    view.instance_budget = found->value.limit;
    budgets.erase(found);
  }
  if (budgets.empty())
    return view;
  const bool has_owners = budgets.size() > 1 || budgets[0].value.owner != warm::node_budget_key;
  WEIR_TRY(auto usage, warm::read_budget_usage(state, warm::prices_of(account), account.read_at, has_owners));
  for (const auto& b : budgets) {
    const auto owner = b.value.owner == warm::node_budget_key ? owner_id{} : b.value.owner;
    view.budgets.push_back({owner, b.value.limit, usage.used[owner]});
  }
  return view;
}

/// The chain's calls can queue for minutes behind `--chain-rate`, so the last reading stands in for a slow one.
task<warm::account_record> latest_account(const context& c, bool must_refresh) {
  constexpr std::chrono::seconds chain_timeout{5};
  const task_promise<warm::account_record> first;
  c.ask(warm::read_account{.from_chain = must_refresh}).then(first);
  WEIR_TRY(const auto known, c.newest()->find<warm::account_record>(warm::account_record::key));
  if (known && !must_refresh)
    delay(c.self, c.node->actors.timer, chain_timeout).map([last = known->value](nothing) { return last; }).then(first);
  return first.get_task();
}

task<account_view> get(const context& c, const get_request& q) {
  WEIR_AWAIT(const auto account, latest_account(c, q.refresh));
  auto read = [state = c.newest(), archive = c.node->actors.archive, account, chain = evidence_of(c.node->world)] {
    return view_of(*state, archive.get(), account, chain);
  };
  WEIR_AWAIT(auto view, c.run_blocking(pool_lane::read, std::move(read)));
  co_return view;
}

struct funds_request {
  std::string amount, order;
  void describe(schema::builder& f) {
    f("amount", amount, "In attoUSDFC, or with the unit as in 10USDFC. A withdrawal also takes `all`.").required();
    f("order", order).rpc_only();
  }
};

template <bool IsDeposit>
task<message_view> move_funds(const context& c, const funds_request& q) {
  warm::move_funds request{c.request_id, IsDeposit, {}};
  if (IsDeposit || q.amount != "all") {
    WEIR_TRY(request.amount, warm::parse_usdfc(q.amount));
  }
  if (!q.order.empty())
    request.id = payment_id(q.order, (IsDeposit ? "warm deposit " : "warm withdraw ") + q.amount);
  return c.ask(std::move(request)).map([](const cid& sent) { return message_view{sent}; });
}

struct send_request {
  schema::typed_address to;
  std::string amount, order;
  void describe(schema::builder& f) {
    f("to", to, "The recipient's 0x or f410 address.").required();
    f("amount", amount,
      "In attoUSDFC, with the unit as in 10USDFC, or `all`. `allFIL` sends the account's FIL instead.")
        .required();
    f("order", order).rpc_only();
  }
};

task<message_view> send_all_fil(const context& c, std::string id, address to) {
  const warm::read_account fresh{.from_chain = true};
  WEIR_AWAIT(const auto account, c.ask(fresh));
  WEIR_CO_TRY(const auto amount, warm::sendable_fil(account));
  const weir::send_fil payment{"send", account.payer, to, amount};
  WEIR_AWAIT(auto sent, send_payment(c, id, payment));
  co_return sent;
}

task<message_view> send(const context& c, const send_request& q) {
  if (q.to.value.kind() != address::protocol::delegated)
    return fail(errc::invalid_argument, "The account of warm storage sends only to a 0x or f410 address.", q.to.text);
  const auto id = q.order.empty() ? c.request_id : payment_id(q.order, "warm send " + q.to.text + " " + q.amount);
  if (q.amount == "allFIL")
    return send_all_fil(c, id, q.to.value);
  warm::move_funds request{id, false, {}, q.to.value};
  if (q.amount != "all") {
    WEIR_TRY(request.amount, warm::parse_usdfc(q.amount));
    WEIR_CHECK(check_amount(*request.amount));
  }
  return pay(c, std::move(request));
}

struct end_request {
  bool is_dry_run = false;
  void describe(schema::builder& f) { f("dryRun", is_dry_run, "Only check that the rent can end."); }
};

task<account_view> end(const context& c, const end_request& q) {
  const warm::end_rent request{q.is_dry_run};
  WEIR_AWAIT_CHECK(c.ask(request));
  const get_request current{};
  WEIR_AWAIT(auto view, get(c, current));
  co_return view;
}

struct budget_request {
  std::string amount;
  owner_id owner;
  void describe(schema::builder& f) {
    f("amount", amount, "The most rent and fees per month, as in 5USDFC, or `none`.").required();
    f("owner", owner,
      "A user, ffs/ID for an FFS instance, or ffs/default for each new one. The default is the whole node.");
  }
};

task<empty_object> set_budget(const context& c, const budget_request& q) {
  warm::set_rent_budget request{q.owner, {}};
  if (q.amount != "none") {
    WEIR_TRY(request.limit, warm::parse_usdfc(q.amount));
  }
  if (request.limit && q.owner.value != warm::new_instance_budget_key) {
    if (const auto tenant = ffs::instance_of(q.owner); !tenant.value.empty())
      WEIR_CHECK(ffs::find(*c.newest(), tenant));
    else if (!q.owner.value.empty())
      WEIR_CHECK(accounts::find_user(*c.newest(), q.owner));
  }
  return c.ask(std::move(request)).map([](nothing) { return empty_object{}; });
}

operations table() {
  return {
      define<get>("warm.get", "GET /warm", allow::admin,
                  "Show the account of warm storage: its funds, its costs, how long they last, and its data sets.")
          .owned_by(service_ids::warm_accounts),
      define<move_funds<true>>("warm.deposit", "POST /warm/deposit", allow::admin,
                               "Deposit USDFC for warm storage, and allow the service to charge up to the funds.",
                               {.status = 202})
          .owned_by(service_ids::warm_accounts),
      define<move_funds<false>>("warm.withdraw", "POST /warm/withdraw", allow::admin,
                                "Withdraw USDFC that is not locked.", {.status = 202})
          .owned_by(service_ids::warm_accounts),
      define<warm_ops::send>("warm.send", "POST /warm/send", allow::admin,
                             "Send USDFC, or all FIL, from the wallet of warm storage.", {.status = 202})
          .owned_by(service_ids::warm_accounts),
      define<warm_ops::end>(
          "warm.end", "POST /warm/end", allow::admin,
          "End the rent of a node that has no data left, or has all of it in a vault, and withdraw the funds.",
          {.status = 202,
           .description = "Without data it gives up the catalog, so the seed words no longer recover users, keys or "
                          "settings, and new data reverts it. "
                          "With data, a copy is given up only after the vault's file of it was read back, and the node "
                          "goes on with its vaults alone. "
                          "The node ends its data sets, and withdraws the funds as they become free. A "
                          "deposit reverts that."})
          .owned_by(service_ids::warm_accounts),
      define<set_budget>("warm.budget", "PUT /warm/budget", allow::admin,
                         "Limit the monthly rent and fees of the node, a user or an FFS instance.")
          .owned_by(service_ids::warm_accounts),
  };
}

} // namespace weir::api::warm_ops
