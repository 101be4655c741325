// The service that owns the account of Warm Storage, its budgets and the records of its providers.
#include "actors/filecoin/warm/copy_planner.hpp"
#include "actors/filecoin/warm/stray_sets.hpp"
#include "actors/filecoin/warm/warm_service_base.hpp"
#include "actors/filecoin/warm/warm_services.hpp"
#include "actors/model/datasets/replication_tables.hpp"
#include "actors/model/encryption/archive_records.hpp"
#include "actors/model/policy/policy.hpp"
#include "actors/model/warm/account_rules.hpp"
#include "actors/model/warm/funds_moves.hpp"
#include "actors/model/warm/leaving.hpp"
#include "actors/model/warm/storage_rules.hpp"
#include "messages/support/log.hpp"

#include "messages/types/warm_errors.hpp"
#include "storage/ethereum/text.hpp"
#include "storage/support/crash_point.hpp"

namespace weir::warm {

namespace {

constexpr const char* account_item = "account";
/// A plan that lacks funds or providers reads them again if they are older than this.
constexpr epoch_delta fresh_reading = 10;
constexpr std::size_t pings_at_once = 16, max_named_providers = 100;
constexpr int max_funds_attempts = 3;
/// A permit only lets Filecoin Pay move the tokens into the payer's own account, so it need not expire.
constexpr std::uint64_t permit_deadline = std::uint64_t{1} << 40;

class warm_account_service : public service_base {
public:
  warm_account_service(service_handles handles, selection_limits limits)
      : service_base{{.events = {event_kind::message_landed, event_kind::message_failed, event_kind::warm_set_changed,
                                 event_kind::archive_changed, event_kind::replication_created},
                      .parallel = 2},
                     std::move(handles)},
        limits_{std::move(limits)} {
    serve(&warm_account_service::on_plan);
    serve(&warm_account_service::on_read);
    serve(&warm_account_service::on_check_change);
    serve(&warm_account_service::on_move_funds);
    serve(&warm_account_service::on_set_budget);
  }

private:
  status start(const records::reader& /* state */) override {
    mark_at(account_item, epoch{0});
    mark_at(providers_item, epoch{0});
    return {};
  }

  void on_event(const event& e) override {
    const bool is_message = e.kind == event_kind::message_landed || e.kind == event_kind::message_failed;
    if (is_message && !fact_of(e, "purpose").starts_with("warm-"))
      return;
    has_sent_ = has_sent_ || is_message;
    mark_at(account_item, epoch{0});
    if (e.kind == event_kind::archive_changed || e.kind == event_kind::replication_created)
      mark_at(providers_item, epoch{0});
  }

  result<bool> is_in_use() const {
    const auto state = newest();
    WEIR_TRY(const auto settings, effective_archive_settings(*state, env().archive.get()));
    WEIR_TRY(bool in_use, is_account_in_use(*state));
    WEIR_CHECK(state->each<replication>([&in_use](const stored<replication>& r) {
      in_use = in_use || (r.value.storage == storage_choice::warm && r.value.state == replication_state::active);
    }));
    return handles().chain
           && (in_use || settings.storage == storage_choice::warm || settings.catalog_storage == storage_choice::warm);
  }

  task<nothing> reconcile(const std::string& key) override {
    WEIR_CO_TRY(const bool in_use, is_in_use());
    if (!in_use && !(has_sent_ && key == account_item))
      co_return nothing{};
    if (key == providers_item) {
      WEIR_AWAIT_CHECK(delete_all_charges({}, current_epoch() - fee_window));
      WEIR_AWAIT_CHECK(refresh_providers());
      mark_at(key, current_epoch() + 6 * one_hour);
      co_return nothing{};
    }
    WEIR_AWAIT_CHECK(refresh_account());
    has_sent_ = false;
    const bool awaits_first_funds = auto_deposit() && funds_.account.funds.zero();
    mark_at(key, current_epoch() + (awaits_first_funds ? fresh_reading : one_hour));
    if (current_costs_ && !is_paused() && is_older(drained_at_, epochs_per_day)) {
      drained_at_ = current_epoch();
      WEIR_AWAIT_CHECK(drain_stray_sets());
    }
    co_return nothing{};
  }

  task<nothing> drain_stray_sets() const {
    const planning_facts facts{funds_, limits_, false, current_epoch(), env().world};
    auto plan = [state = newest(), facts] { return plan_drain(*state, facts); };
    WEIR_AWAIT(const auto successors, run_blocking(pool_lane::read, std::move(plan)));
    for (const auto& each : successors) {
      WEIR_AWAIT_CHECK(commit([&each](const records::reader& state) { return intend_successor(state, each); }));
      crash_point("deal.intended");
    }
    co_return nothing{};
  }

  /// The seed is made with the node's first address.
  task<key_ptr> present_key() const {
    WEIR_AWAIT_CHECK(ask(get_default_address{}));
    WEIR_AWAIT(auto key, key_of({}));
    co_return key;
  }

  task<set_balances> read_balances(eth_address payer) const {
    WEIR_CO_TRY(const auto sets, newest()->list<set_record>());
    set_balances balances;
    for (const auto& row : sets) {
      const auto& set = row.value;
      if (!set.is_open() || set.payer != payer.to_filecoin())
        continue;
      auto id = set.data_set;
      if (id == 0) { // its creation may have landed without being final
        WEIR_CO_TRY(const auto nonce, parse_word(set.id));
        WEIR_AWAIT(const auto creation, call(get_nonce_use{payer, nonce}));
        id = creation.set;
      }
      if (id == 0)
        continue;
      WEIR_AWAIT_RESULT(const auto balance, call(get_set_balance{id}));
      if (balance)
        balances[set.id] = *balance;
      else if (balance.error().code != errc::not_found)
        co_return balance.error();
    }
    co_return balances;
  }

  /// Afterwards `funds_` has this reading or a later one. If a getter of the prices or of the sets is broken, the funds
  /// are still followed with the last figures, and `current_costs_` has the error.
  task<account_reading> refresh_account() {
    WEIR_AWAIT(const auto key, present_key());
    const auto payer = ethereum::address_of(*key);
    account_reading reading{payer.to_filecoin(), env().world.uuid(), current_epoch(), {}, {}, {}};
    const auto number = ++readings_;
    WEIR_AWAIT_RESULT(const auto prices, call(get_prices{})); // first, because it makes the client notice an upgrade
    WEIR_CO_TRY(const auto last_prices, recorded_prices(*newest()));
    WEIR_CO_TRY(reading.prices, last_prices ? unless_broken(prices, *last_prices) : prices);
    WEIR_AWAIT(const auto at, contracts_with(contract_parts::none));
    reading.contract_version = at.version;
    if (at.proving_period != 0)
      reading.proving_period = at.proving_period;
    reading.has_sent = has_sent_;
    // The sets come first, so a change that lands in between is counted twice and not left out.
    WEIR_AWAIT_RESULT(const auto balances, read_balances(payer));
    WEIR_CO_TRY(reading.balances, unless_broken(balances, funds_.balances));
    WEIR_AWAIT(reading.seen, call(get_account{payer}));
    auto read_inputs = [state = newest(), reading, is_on = auto_deposit()] {
      return read_forecast_inputs(*state, reading, is_on);
    };
    WEIR_AWAIT(reading.inputs, run_blocking(pool_lane::read, std::move(read_inputs)));
    if (number > newest_number_) { // else a later reading has overtaken it
      newest_number_ = number;
      newest_reading_ = reading;
      current_costs_ = prices ? to_status(balances) : to_status(prices);
      report_outcome("costs", current_costs_);
    }
    const auto build = [this](const records::reader& state) -> result<transaction_builder> {
      WEIR_TRY(funds_, assess_account(state, newest_reading_));
      return record_account(state, funds_.account);
    };
    WEIR_AWAIT_CHECK(commit(build));
    co_return reading;
  }

  /// Its copies are then replaced, so the final state must show it too.
  task<bool> has_left_registry(provider_info entry) const {
    const auto known = newest()->get<provider>(entry.account.to_filecoin());
    if (!multiaddr_of(entry.url).empty() || !known || known->value.service_url.empty())
      co_return false;
    if (known->value.is_unlisted)
      co_return true;
    const get_provider request{.id = entry.id, .at = env().clock->finalized()};
    WEIR_AWAIT_RESULT(const auto final_entry, call(request));
    co_return final_entry&& multiaddr_of(final_entry->url).empty();
  }

  task<nothing> refresh_providers() {
    const auto now = current_epoch();
    note_named(limits_.only);
    WEIR_AWAIT_RESULT(const auto listed, call(list_providers{}));
    WEIR_CO_TRY(auto entries, unless_broken(listed));
    report_outcome("approved providers", to_status(listed));
    std::map<address, get_provider> unlisted;
    for (const auto& id : named_)
      if (const auto account = eth_address::from_filecoin(id))
        unlisted[id] = {.registered_as = *account};
    WEIR_CO_CHECK(newest()->each<provider>([&](const stored<provider>& p) {
      if (p.value.is_warm()) // a provider that loses its approval keeps its sets
        unlisted[p.value.id] = {p.value.registry_id};
    }));
    for (const auto& entry : entries)
      unlisted.erase(entry.account.to_filecoin());
    for (const auto& each : unlisted) {
      WEIR_AWAIT_RESULT(auto entry, call(each.second));
      if (entry)
        entries.push_back(*std::move(entry));
    }
    if (entries.empty())
      WEIR_CO_CHECK(listed);
    const auto is_named = [this](const provider_info& entry) { return named_.contains(entry.account.to_filecoin()); };
    for (std::size_t first = 0; first < entries.size(); first += pings_at_once) {
      std::vector<task<nothing>> pings;
      for (auto i = first; i < std::min(entries.size(), first + pings_at_once); ++i)
        pings.push_back((entries[i].approved || is_named(entries[i])) && !entries[i].url.empty()
                            ? call(ping{entries[i].url})
                            : task<nothing>{nothing{}});
      for (std::size_t i = 0; i < pings.size(); ++i) {
        WEIR_AWAIT_RESULT(const auto answer, std::move(pings[i]));
        WEIR_AWAIT(const bool is_unlisted, has_left_registry(entries[first + i]));
        const auto build = [&](const records::reader& state) {
          return record_provider(state, entries[first + i], answer ? fail(errc::none) : answer.error(), now,
                                 is_named(entries[first + i]), is_unlisted);
        };
        WEIR_AWAIT_CHECK(commit(build));
      }
    }
    providers_read_at_ = now;
    co_return nothing{};
  }

  bool is_older(epoch read_at, epoch_delta age) const {
    return read_at == no_epoch || current_epoch() - read_at >= age;
  }

  task<copy_plan> plan_from_records(const plan_copies& q) const {
    const auto state = newest();
    WEIR_TRY(const bool is_warm_node, resolves_to_warm(*state, env().archive.get(), storage_choice::inherit));
    const planning_facts facts{funds_, limits_, is_warm_node, current_epoch(), env().world};
    return run_blocking(pool_lane::read, [state, q, facts] { return make_plan(*state, q, facts); });
  }

  /// A named provider is looked up in the registry even if it is not approved.
  void note_named(const std::vector<address>& ids) {
    for (const auto& id : ids) {
      const auto known = newest()->get<provider>(id);
      if (id.kind() != address::protocol::delegated || (known && !known->value.unapproved) || named_.contains(id))
        continue;
      if (named_.size() == max_named_providers)
        named_.erase(named_.begin());
      named_.insert(id);
      providers_read_at_ = no_epoch;
    }
  }

  /// A new set has a monthly fee for as long as it has a piece, so it must not rest on an old failed ping.
  bool needs_new_pings(const copy_plan& plan, const plan_copies& q) const {
    if (!plan.intents.empty() && !plan.new_sets.empty())
      return is_older(providers_read_at_, 1);
    return plan.shortage.code == errc::none && plan.intents.size() < q.wanted.wanted
           && is_older(providers_read_at_, fresh_reading);
  }

  task<nothing> refresh_costs_after(epoch_delta max_age) {
    WEIR_CO_TRY(const auto known, newest()->find<account_record>(account_record::key));
    if (!known || !current_costs_ || max_age == 0 || is_older(funds_.account.read_at, max_age)) {
      WEIR_AWAIT_CHECK(refresh_account());
    }
    co_return to_result(current_costs_);
  }

  task<copy_plan> on_plan(const request_context& /* c */, const plan_copies& q) {
    WEIR_AWAIT_CHECK(refresh_costs_after(one_hour));
    note_named(limits_.only);
    note_named(q.wanted.terms.only);
    note_named(q.wanted.named);
    if (is_older(providers_read_at_, 6 * one_hour)) {
      WEIR_AWAIT_CHECK(refresh_providers());
    }
    if (!knows_sets_) { // a restored node would otherwise create a second set, and add its pieces again
      WEIR_AWAIT_CHECK(env().directory->ask(self(), service_ids::warm_sets, {}, reconcile_key{discovery_item}));
      knows_sets_ = true;
    }
    WEIR_AWAIT(auto plan, plan_from_records(q));
    if (plan.shortage.code != errc::none && is_older(funds_.account.read_at, fresh_reading)) {
      WEIR_AWAIT_CHECK(refresh_costs_after(0));
      WEIR_AWAIT(plan, plan_from_records(q));
    }
    if (needs_new_pings(plan, q)) {
      WEIR_AWAIT_CHECK(refresh_providers());
      WEIR_AWAIT(plan, plan_from_records(q));
    }
    const auto charge = [&plan](const records::reader& /* state */) -> result<transaction_builder> {
      transaction_builder t;
      for (const auto& each : plan.charges)
        t.put(each);
      return t;
    };
    WEIR_AWAIT_CHECK(commit(charge));
    co_return plan;
  }

  status check_change(const check_set_change& q) const {
    const set_change change{q.pieces, q.size};
    return q.is_removal ? check_removal(funds_, q.set, change, current_epoch())
                        : check_additions(funds_, {{q.set, change}}, current_epoch());
  }

  task<nothing> on_check_change(const request_context& /* c */, const check_set_change& q) {
    WEIR_AWAIT_CHECK(refresh_costs_after(q.permits_nothing_new && check_change(q) ? one_hour : 0));
    co_return to_result(check_change(q));
  }

  task<account_record> on_read(const request_context& /* c */, const read_account& q) {
    WEIR_CO_TRY(const bool in_use, is_in_use());
    if (!in_use && !q.from_chain) {
      WEIR_AWAIT(const auto key, key_of({}));
      account_record unread;
      unread.payer = ethereum::address_of(*key).to_filecoin();
      co_return unread;
    }
    WEIR_AWAIT_RESULT(const auto read, refresh_account());
    WEIR_CO_TRY(const auto known, newest()->find<account_record>(account_record::key));
    if (!read && (q.from_chain || !known))
      co_return read.error();
    if (q.with_providers && is_older(providers_read_at_, one_hour)) {
      WEIR_AWAIT_CHECK(refresh_providers());
    }
    co_return read ? funds_.account : known->value;
  }

  /// The message that an earlier request with this id became. The balances have changed since, so they are not checked.
  result<cid> sent_for(const std::string& id) const {
    const auto state = newest();
    for (int tries = 1; !id.empty(); ++tries) {
      WEIR_TRY(const auto sent, state->find<chain_message>(tries == 1 ? id : id + "." + std::to_string(tries)));
      if (!sent || sent->value.state != message_state::failed)
        return sent ? sent->value.cid : cid{};
    }
    return cid{};
  }

  task<ethereum::contract_call> make_deposit(account_reading reading, contracts at, token_amount amount) const {
    const auto approval = allowance_after(reading.seen, amount, reading.prices);
    if (amount.zero())
      co_return ethereum::approval_call(at, approval);
    WEIR_AWAIT(const auto key, key_of(reading.payer));
    const auto payer = ethereum::address_of(*key);
    if (reading.seen.tokens < amount)
      co_return fail(errc::insufficient_funds,
                     "The wallet has " + usdfc_text(reading.seen.tokens) + ". Send USDFC to "
                         + ethereum::address_text(payer) + " first.",
                     reading.seen.tokens.decimal(), amount.decimal());
    WEIR_AWAIT(const auto terms, call(get_permit_terms{payer}));
    co_return ethereum::deposit_call(*key, at, terms, amount, permit_deadline, approval);
  }

  /// A send needs only the wallet. A deposit or a withdrawal uses the whole account if that can be read.
  task<account_reading> read_for_move(move_funds q) {
    const bool is_send = !q.recipient.empty();
    if (!is_send) {
      WEIR_AWAIT_RESULT(auto whole, refresh_account());
      if (whole || !is_broken_getter(whole.error()))
        co_return whole;
    }
    WEIR_AWAIT(const auto key, present_key());
    const get_account needed{.payer = ethereum::address_of(*key),
                             .with_deposit = !is_send,
                             .with_allowance = q.is_deposit,
                             .with_tokens = q.is_deposit || is_send};
    account_reading reading;
    reading.payer = needed.payer.to_filecoin();
    reading.prices.lockup_epochs = epochs_per_month;
    WEIR_AWAIT(reading.seen, call(needed));
    co_return reading;
  }

  task<ethereum::contract_call> make_funds_call(account_reading reading, move_funds q) const {
    const auto needs = contract_parts::token | (q.recipient.empty() ? contract_parts::payments : contract_parts::none);
    WEIR_AWAIT(const auto at, contracts_with(needs));
    ethereum::contract_call what;
    if (q.is_deposit) {
      WEIR_AWAIT(what, make_deposit(reading, at, q.amount.value_or(token_amount{})));
    } else if (!q.recipient.empty()) {
      WEIR_CO_TRY(what, transfer_of(at, reading.seen, q));
    } else {
      WEIR_CO_TRY(const auto amount, withdrawable(funds_, reading.seen, q.amount));
      WEIR_CO_TRY(what, ethereum::withdrawal_call(at, amount));
    }
    if (reading.seen.fil.zero())
      co_return fail(errc::insufficient_funds,
                     "The account has no FIL for gas. Send a little to "
                         + ethereum::address_text(eth_address::from_filecoin(reading.payer).value_or({})) + " first.");
    co_return what;
  }

  /// The wallet holds a message until the previous one has landed, which can use up its permit's nonce or the funds to
  /// withdraw. So a call that the chain node refuses is built again, and sent if it has changed.
  task<cid> on_move_funds(const request_context& /* c */, const move_funds& q) {
    WEIR_CO_TRY(const auto earlier, sent_for(q.id));
    if (!earlier.empty())
      co_return earlier;
    const std::string purpose = purpose_of(q);
    bytes refused_call;
    auto refusal = fail(errc::chain_error);
    for (int attempt = 0; attempt < max_funds_attempts; ++attempt) {
      WEIR_AWAIT(const auto reading, read_for_move(q));
      WEIR_AWAIT(const auto what, make_funds_call(reading, q));
      if (what.data == refused_call)
        break;
      WEIR_AWAIT_RESULT(const auto sent, send(q.id, purpose, reading.payer, what));
      if (sent && q.is_deposit && !q.is_automatic) { // else the node would withdraw it again
        WEIR_AWAIT_CHECK(commit([](const records::reader& state) { return set_rent_ended(state, false); }));
      }
      if (sent || sent.error().code != errc::chain_error)
        co_return sent;
      refused_call = what.data;
      refusal = sent.error();
    }
    co_return refusal;
  }

  bool auto_deposit() const { return cluster::is_auto_deposit_on(*newest(), env().archive.get()); }

  static result<transaction_builder> store_budget(const records::reader& state, const set_rent_budget& q) {
    transaction_builder t;
    WEIR_CHECK(set_rent_limit(state, q.owner, q.limit, t));
    return t;
  }

  task<nothing> on_set_budget(const request_context& c, const set_rent_budget& q) {
    return c.commit([&q](const records::reader& state) { return store_budget(state, q); }, {.patient = false});
  }

  task<nothing> delete_all_charges(owner_id owner, epoch before) const {
    bool is_done = false;
    const auto build = [&](const records::reader& state) {
      auto t = delete_charges(state, owner, before);
      is_done = t && t->empty();
      return t;
    };
    while (!is_done) {
      WEIR_AWAIT_CHECK(commit(build));
    }
    co_return nothing{};
  }

  task<nothing> remove_owned(const owner_id& owner) override {
    const auto build = [owner](const records::reader& state) { return store_budget(state, {owner, {}}); };
    WEIR_AWAIT_CHECK(delete_all_charges(owner, never));
    WEIR_AWAIT_CHECK(commit(build));
    co_return nothing{};
  }

  selection_limits limits_;
  account_reading newest_reading_;
  funds_snapshot funds_;
  status current_costs_; ///< an error while `funds_` has old prices or balances of sets
  std::set<address> named_;
  epoch providers_read_at_ = no_epoch, drained_at_ = no_epoch;
  std::uint64_t readings_ = 0, newest_number_ = 0;
  bool has_sent_ = false; ///< a message of the account has ended since it was last read
  bool knows_sets_ = false;
};

} // namespace

std::shared_ptr<service> make_account_service(service_handles handles, selection_limits limits) {
  return std::make_shared<warm_account_service>(std::move(handles), std::move(limits));
}

} // namespace weir::warm
