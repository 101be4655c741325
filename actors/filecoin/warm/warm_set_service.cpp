// The service that follows the data sets. Its items are the sets, and the discovery of sets without a record.
#include "actors/filecoin/warm/adopted_copies.hpp"
#include "actors/filecoin/warm/retention.hpp"
#include "actors/filecoin/warm/set_reader.hpp"
#include "actors/filecoin/warm/warm_service_base.hpp"
#include "actors/model/deals/outages.hpp"
#include "actors/model/encryption/archive_records.hpp"
#include "actors/model/gate/release_gate.hpp"
#include "actors/model/warm/removal_batch.hpp"
#include "actors/model/warm/requests.hpp"
#include "actors/support/chain_view.hpp"
#include "actors/support/held_releases.hpp"
#include "messages/support/log.hpp"
#include "messages/types/warm_errors.hpp"
#include "storage/ethereum/warm_permissions.hpp"
#include "storage/filecoin/address_text.hpp"
#include "storage/support/crash_point.hpp"

namespace weir::warm {

namespace {

constexpr std::size_t deals_per_transaction = 256;
/// Between two requests for a removal or a termination, each of which has a fee if it succeeds.
constexpr epoch_delta request_interval = 30;
/// A provider that has not ended a set after so many requests has had its time, whatever the node's clock says.
constexpr unsigned max_termination_requests = 8;
/// Lets the command that has ended one deal end its others, so that they share a fee.
constexpr epoch_delta removal_delay = 2;
/// A provider that has refused a large removal gets small ones for this long. It may be upgraded meanwhile.
constexpr epoch_delta small_removals_for = 7 * epochs_per_day;

using piece_permits = std::vector<std::pair<std::uint64_t, release_permit>>;

class warm_set_service : public service_base {
public:
  warm_set_service(service_handles handles, deal_policy policy)
      : service_base{{.events = watched_events(), .parallel = 8, .notifications = {notification::kind::check_passed}},
                     std::move(handles)},
        policy_{std::move(policy)} {}

private:
  struct followed_set {
    std::set<deal_uuid> deals;
    epoch list_at{0};
    epoch requested_at = no_epoch, removed_at = no_epoch, challenges_read_at = no_epoch;
    epoch small_removals_until = no_epoch;
    std::optional<std::uint64_t> last_removal; ///< its first id. A repetition has no further fee.
    std::map<deal_uuid, unix_ms> overdue_since;
    unix_ms closed_since{};
    unsigned termination_requests = 0;
  };

  static std::vector<event_kind> watched_events() {
    using enum event_kind;
    return {deal_intended, deal_proposed,    deal_published,       deal_activated,   deal_failed,   deal_rejected,
            deal_expired,  payments_resumed, warm_account_changed, provider_changed, provider_lost, deal_checked};
  }

  status start(const records::reader& state) override {
    WEIR_CHECK(state.each<set_record>([this](const stored<set_record>& s) {
      if (!s.value.settled)
        list_again(s.value.id);
    }));
    mark_at(discovery_item, epoch{0});
    if (sets_.empty())
      return {};
    return state.each<deal>([this](const stored<deal>& d) {
      if (const auto set = sets_.find(d.value.warm.set); set != sets_.end())
        set->second.deals.insert(d.value.uuid);
    });
  }

  /// A mark for epoch 0 waits for the first tick.
  void list_again(const std::string& set_id) {
    sets_[set_id].list_at = epoch{0};
    mark_at(set_id, epoch{0});
  }

  void on_event(const event& e) override {
    if (e.kind == event_kind::provider_changed || e.kind == event_kind::provider_lost)
      return on_provider_event(e);
    if (e.kind == event_kind::deal_checked)
      return on_check(e);
    if (e.kind == event_kind::warm_account_changed) {
      const auto account = newest()->get<account_record>(account_record::key);
      const bool is_in_debt = account && account->value.is_in_debt(account->value.read_at);
      const bool has_more = account && std::exchange(funds_, account->value.funds) < account->value.funds;
      if (std::exchange(was_in_debt_, is_in_debt) == is_in_debt && !has_more)
        return;
    } else if (e.kind != event_kind::payments_resumed) {
      return on_deal_event(e);
    }
    for (const auto& [id, set] : sets_)
      list_again(id);
  }

  void on_provider_event(const event& e) {
    if (sets_.empty())
      return;
    const auto holder = newest()->get<provider>(filecoin::parse_address(e.subject).value_or({}));
    if (!holder || !holder->value.is_unlisted)
      return;
    const auto state = newest();
    for (const auto& [id, known] : sets_) // the pass of a set reports a failed read
      if (const auto set = state->find<set_record>(id); !set || (*set && (*set)->value.provider == holder->value.id))
        list_again(id);
  }

  /// A copy of the piece that waits for its removal may be needed again. The next listing would find that too.
  void on_check(const event& e) {
    if (sets_.empty() || fact_of(e, "healthy") != "false")
      return;
    const auto deals = deals_of_piece(*newest(), cid_of(fact_of(e, "piece")));
    if (!deals)
      return;
    for (const auto& d : *deals)
      if (d.warm.rented && !is_good(d.state))
        list_again(d.warm.set);
  }

  void on_deal_event(const event& e) {
    const auto found = newest()->get<deal>(deal_uuid{e.subject});
    if (!found || !found->value.is_warm())
      return;
    const auto& d = found->value;
    sets_[d.warm.set].deals.insert(d.uuid);
    if (!is_good(d.state) || e.kind == event_kind::deal_activated)
      list_again(d.warm.set);
    else if (e.kind == event_kind::deal_intended) // the chain has nothing of it yet, so a large upload shares one pass
      mark_at(d.warm.set, current_epoch() + 1);
    else
      mark_at(d.warm.set, epoch{0});
  }

  void on_notification(const notification& change) override {
    if (const auto waiting = awaited_checks_.extract(change.piece))
      for (const auto& set_id : waiting.mapped())
        list_again(set_id);
  }

  /// Has the set listed again once the checks have passed that the gate waits for.
  void follow_checks(const release_decision& decision, const std::string& set_id) {
    for (const auto& piece_id : decision.to_check)
      awaited_checks_[piece_id].insert(set_id);
  }

  task<nothing> reconcile(const std::string& key) override { return key == discovery_item ? discover() : follow(key); }

  // ---- sets without a record

  task<nothing> discover() {
    WEIR_CO_TRY(const auto account, newest()->find<account_record>(account_record::key));
    if (!account)
      co_return nothing{};
    WEIR_CO_TRY(const bool in_use, is_account_in_use(*newest()));
    if (!in_use && sets_.empty())
      co_return nothing{};
    WEIR_CO_TRY(const auto payer, eth_address::from_filecoin(account->value.payer));
    WEIR_AWAIT(const auto all, call(list_data_sets{payer}));
    for (const auto& listed : all) {
      WEIR_CO_TRY(const auto known, newest()->find<set_record>(word_text(listed.client_id)));
      if (known || foreign_.contains(listed.id) || listed.end != no_epoch)
        continue;
      WEIR_AWAIT_RESULT(const auto entries, call(get_metadata{listed.id}));
      if (entries) {
        WEIR_AWAIT_CHECK(adopt_set(listed, *entries, account->value));
      } else if (is_broken_getter(entries.error())) {
        spdlog::warn("the metadata of data set {} cannot be read: {}", listed.id, to_string(entries.error()));
      } else {
        co_return entries.error();
      }
    }
    mark_at(discovery_item, current_epoch() + epochs_per_day);
    co_return nothing{};
  }

  task<nothing> adopt_set(const data_set& listed, const metadata& entries, const account_record& account) {
    const auto made = own_set_record(listed, entries, account);
    if (!made) {
      foreign_.insert(listed.id);
      return nothing{};
    }
    const auto build = [made](const records::reader& state) { return record_found_set(state, *made); };
    return commit(build).map([this, id = made->id](nothing) {
      list_again(id);
      return nothing{};
    });
  }

  // ---- one set

  task<std::vector<deal>> deals_of_set(const std::string& id) {
    return run_blocking(pool_lane::read, [state = newest(), ids = sets_[id].deals]() -> result<std::vector<deal>> {
      std::vector<deal> deals;
      for (const auto& each : ids) {
        WEIR_TRY(auto found, state->find<deal>(each));
        if (found)
          deals.push_back(std::move(found->value));
      }
      return deals;
    });
  }

  task<nothing> follow(std::string id) {
    WEIR_CO_TRY(const auto set, newest()->find<set_record>(id));
    if (!set || set->value.settled) {
      sets_.erase(id);
      co_return nothing{};
    }
    auto& known = sets_[id];
    set_query query{self(), handles().chain, set->value, {}, current_epoch(), env().clock->finalized(), now()};
    query.challenges_read_at = known.challenges_read_at;
    query.wants_listing = known.list_at <= query.now;
    if (query.wants_listing) {
      known.list_at = open_end; // an event during the pass lowers it again
      WEIR_CO_CHECK(newest()->each<set_record>([&query](const stored<set_record>& other) {
        query.newest_proof = std::max(query.newest_proof, other.value.proven_at);
      }));
    }
    WEIR_AWAIT_RESULT(const auto followed, read_and_act(std::move(query)));
    if (!followed) {
      known.list_at = epoch{0};
      known.overdue_since.clear(); // no permission could be sent again either
    }
    co_return followed;
  }

  task<nothing> read_and_act(set_query query) {
    const auto id = query.set.id;
    WEIR_AWAIT(query.deals, deals_of_set(id));
    WEIR_AWAIT_RESULT(auto observed, observe_set(query));
    if (!observed && is_broken_getter(observed.error()) && env().world.chain)
      env().world.chain->on_refused_read(query.now);
    WEIR_CO_TRY(auto seen, std::move(observed));
    if (seen.has_read_challenges)
      sets_[id].challenges_read_at = seen.now;
    note_overdue(seen, query.deals);
    WEIR_AWAIT_CHECK(date_adopted_copies(*this, query, seen));
    WEIR_AWAIT_CHECK(commit_copies(&seen));
    WEIR_AWAIT_CHECK(reinstate_copies(&seen, &query.deals));
    WEIR_AWAIT(auto deals, deals_of_set(id));
    WEIR_AWAIT(const auto unknown, adopt_pieces(&seen, &deals));
    const auto build = [&seen, unknown](const records::reader& state) { return judge_set(state, seen, unknown); };
    WEIR_AWAIT_CHECK(commit(build));
    if (seen.listing && !is_paused() && !query.set.foreign) {
      WEIR_AWAIT_CHECK(tidy(&seen, &deals));
    }
    schedule(seen, deals, query.wants_listing);
    co_return nothing{};
  }

  /// The chain's clock can jump, so a time limit must also have passed in real time.
  bool has_waited_since(unix_ms& since, const std::string& set_id) {
    if (since.value == 0)
      since = now();
    const unix_ms due{since.value + std::chrono::milliseconds{policy_.patience}.count()};
    if (now() < due)
      mark_at(set_id, due);
    return now() >= due;
  }

  void note_overdue(set_observation& seen, const std::vector<deal>& deals) {
    auto& known = sets_[seen.set].overdue_since;
    std::map<deal_uuid, unix_ms> overdue;
    for (const auto& d : deals) {
      const auto found = seen.landings.find(d.uuid);
      if (was_offline_since(env().world, known[d.uuid])) // the permission is sent again first
        known[d.uuid] = {};
      if (found == seen.landings.end() || found->second.data_set != 0 || is_paused())
        continue;
      // A displaced copy cannot get another nonce before that is final.
      if ((found->second.is_displaced ? env().clock->finalized() : seen.now) > d.start)
        found->second.is_overdue = has_waited_since(overdue[d.uuid] = known[d.uuid], seen.set);
    }
    known = std::move(overdue);
  }

  task<nothing> commit_copies(const set_observation* seen) {
    const std::vector<deal_uuid> ids(sets_[seen->set].deals.begin(), sets_[seen->set].deals.end());
    for (std::size_t first = 0; first < ids.size(); first += deals_per_transaction) {
      const auto batch = std::span{ids}.subspan(first, std::min(deals_per_transaction, ids.size() - first));
      const auto build = [&](const records::reader& state) { return judge_copies(state, *seen, batch, policy_); };
      WEIR_AWAIT_CHECK(commit(build));
      if (!seen->landings.empty())
        crash_point("warm.observed");
    }
    const auto prove = [seen](const records::reader& state) { return record_proof(state, *seen); };
    WEIR_AWAIT_CHECK(commit(prove));
    co_return nothing{};
  }

  task<nothing> reinstate_copies(const set_observation* seen, const std::vector<deal>* deals) {
    for (const auto& d : *deals) {
      if (!seen->listing || is_good(d.state) || !d.warm.rented
          || seen->listing->being_removed.contains(d.warm.piece_id))
        continue;
      WEIR_CO_TRY(const auto change, reinstate_copy(env(), *newest(), d.uuid, surely_covered_from(*seen)));
      if (change.empty())
        continue;
      const auto build = [&](const records::reader& state) {
        return reinstate_copy(env(), state, d.uuid, surely_covered_from(*seen));
      };
      WEIR_AWAIT_CHECK(commit(build));
      if (env().held)
        env().held->set({"warm-copy", d.uuid.value, {}});
    }
    co_return nothing{};
  }

  /// Returns the number of listed pieces that remain without a deal.
  task<std::uint64_t> adopt_pieces(const set_observation* seen, const std::vector<deal>* deals) {
    std::uint64_t unknown = 0;
    if (!seen->listing || seen->listing->end != no_epoch)
      co_return unknown;
    auto unclaimed = seen->listing->pieces;
    for (const auto& d : *deals)
      if (d.warm.data_set == seen->data_set && seen->listing->has_piece_of(d))
        unclaimed.erase(d.warm.piece_id);
    for (const auto& entry : unclaimed) {
      if (seen->listing->being_removed.contains(entry.first))
        continue;
      bool is_pending = false;
      const stored_piece listed{entry.first, entry.second};
      const auto build = [&](const records::reader& state) {
        return adopt_piece(state, *seen, listed, deal_uuid{env().world.uuid()}, is_pending);
      };
      WEIR_AWAIT_CHECK(commit(build));
      unknown += is_pending ? 0 : 1;
    }
    co_return unknown;
  }

  /// Stops the rent of what is not needed. A refusal is not an error of the pass, because the request is repeated.
  task<nothing> tidy(const set_observation* seen, const std::vector<deal>* deals) {
    WEIR_CO_TRY(const auto before, newest()->get<set_record>(seen->set));
    WEIR_CO_TRY(const auto ending, release_gate(env(), *newest()).warm_set(before.value, *deals));
    follow_checks(ending, seen->set);
    if (ending.permit) {
      const auto build = [seen](const records::reader& state) { return close_if_unused(state, seen->set, seen->now); };
      WEIR_AWAIT_CHECK(commit(build));
    }
    WEIR_CO_TRY(const auto set, newest()->get<set_record>(seen->set));
    WEIR_AWAIT(const auto surplus, pieces_to_remove(set.value, seen, deals));
    const bool is_ending = set.value.end != no_epoch;
    // The provider usually settles an ended set. After two periods it is taken to be gone.
    const bool needs_settling = is_ending && !set.value.settled && seen->now > set.value.end + 2 * seen->period;
    if (is_ending ? !needs_settling : set.value.is_open() ? surplus.empty() : !ending.permit)
      co_return nothing{};
    auto& known = sets_[seen->set];
    known.list_at = std::min(known.list_at, seen->now + (is_ending ? epochs_per_day : 5));
    if (known.requested_at != no_epoch && seen->now - known.requested_at < request_interval)
      co_return nothing{};
    known.requested_at = seen->now;
    auto request = is_ending ? settle(set.value, seen->listing ? seen->listing->rail : uint256::of(set.value.rail))
                   : set.value.is_open() ? remove(set.value, surplus)
                                         : terminate(*ending.permit, set.value);
    WEIR_AWAIT_RESULT(const auto sent, std::move(request));
    if (!sent) {
      spdlog::warn("data set {} cannot be reduced or ended yet: {}", set.value.data_set, to_string(sent.error()));
      if (known.list_at > seen->now)
        known.list_at = std::max(known.list_at, seen->now + request_interval);
    }
    co_return nothing{};
  }

  /// The next batch of the pieces whose deals have ended, as far as the gate gives them up and the funds allow it.
  task<piece_permits> pieces_to_remove(set_record set, const set_observation* seen, const std::vector<deal>* deals) {
    auto kept = seen->listing->being_removed;
    for (const auto& d : *deals)
      if (is_good(d.state) && d.warm.rented)
        kept.insert(d.warm.piece_id);
    std::map<std::uint64_t, release_permit> permits;
    std::vector<dead_piece> dead;
    for (const auto& d : *deals) {
      if (!set.is_open() || !d.warm.rented || kept.contains(d.warm.piece_id))
        continue;
      WEIR_CO_TRY(const auto decision, release_gate(env(), *newest()).rented_piece(d));
      follow_checks(decision, set.id);
      if (decision.permit && permits.emplace(d.warm.piece_id, *decision.permit).second)
        dead.push_back({d.warm.piece_id, d.warm.size, d.life.empty() ? d.created_at : d.life.back().at});
    }
    piece_permits batch;
    if (dead.empty())
      co_return batch;
    WEIR_AWAIT(const auto prices, call(get_prices{}));
    WEIR_AWAIT(const auto at, contracts_with(contract_parts::none));
    WEIR_CO_TRY(const auto settings, effective_archive_settings(*newest(), env().archive.get()));
    auto& known = sets_[set.id];
    removal_facts facts{prices, seen->listing->being_removed.size(), seen->now, seen->period};
    // With the contracts of 1.3, a long queue makes the next proving period run out of gas.
    facts.is_limited = at.version.starts_with("1.3.") || seen->now < known.small_removals_until;
    facts.wait_until = std::ranges::min(dead, {}, &dead_piece::since).since + removal_delay;
    if (known.removed_at != no_epoch)
      facts.wait_until = std::max(facts.wait_until, known.removed_at + settings.warm_wait);
    if (facts.wait_until > seen->now)
      known.list_at = std::min(known.list_at, facts.wait_until);
    check_set_change change{set.id, true};
    for (const auto& p : removal_batch(dead, facts)) {
      batch.emplace_back(p.id, permits.at(p.id));
      ++change.pieces;
      change.size += p.size;
    }
    if (batch.empty())
      co_return batch;
    WEIR_AWAIT_RESULT(const auto covered, ask(change));
    if (!covered && covered.error().code != errc::insufficient_funds)
      co_return covered.error();
    co_return covered ? batch : piece_permits{};
  }

  task<nothing> remove(set_record set, piece_permits permits) {
    WEIR_AWAIT(const auto at, contracts_with(contract_parts::none));
    WEIR_AWAIT(const auto key, key_of(set.payer));
    WEIR_CO_TRY(const auto client_id, parse_word(set.id));
    WEIR_CO_TRY(const auto holder, newest()->get<provider>(set.provider));
    remove_pieces request{holder.value.service_url, set.data_set, {}, {}};
    fee_counts paid;
    for (const auto& [id, permit] : permits) {
      request.ids.push_back(id);
      ++paid.removed_pieces;
    }
    request.permission = ethereum::permit_removal(*key, at, client_id, request.ids);
    WEIR_AWAIT_RESULT(const auto sent, call(request));
    if (!sent
        && (sent.error().value == "400" || sent.error().value == "429")) // the statuses of an older Curio's limits
      sets_[set.id].small_removals_until = current_epoch() + small_removals_for;
    WEIR_CO_CHECK(sent);
    crash_point("warm.removing");
    if (std::exchange(sets_[set.id].last_removal, request.ids[0]) == request.ids[0])
      co_return nothing{};
    paid.removals = 1;
    sets_[set.id].removed_at = current_epoch();
    const auto build = [&](const records::reader& state) { return with_fees(state, set.id, paid, current_epoch()); };
    WEIR_AWAIT_CHECK(commit(build));
    co_return nothing{};
  }

  /// Through the provider the rent ends at once. The account's own message needs no provider, but pays for the whole
  /// lock-up period, so it comes second.
  task<nothing> terminate(release_permit /* permit */, set_record set) {
    crash_point("warm.closed");
    WEIR_AWAIT(const auto at, contracts_with(contract_parts::none));
    const bool has_waited = has_waited_since(sets_[set.id].closed_since, set.id)
                            || sets_[set.id].termination_requests >= max_termination_requests;
    if (has_waited && current_epoch() - set.closed_at >= epochs_per_day) {
      WEIR_AWAIT_CHECK(
          send("warm-terminate-" + set.id, "warm-terminate", set.payer, ethereum::termination_call(at, set.data_set)));
      co_return nothing{};
    }
    WEIR_AWAIT(const auto key, key_of(set.payer));
    WEIR_CO_TRY(const auto holder, newest()->get<provider>(set.provider));
    const terminate_set request{holder.value.service_url, set.data_set,
                                ethereum::permit_termination(*key, at, set.data_set)};
    ++sets_[set.id].termination_requests;
    WEIR_AWAIT_CHECK(call(request));
    crash_point("warm.terminating");
    co_return nothing{};
  }

  /// One message may not reach the end of the rail, so each day has its own.
  task<nothing> settle(set_record set, uint256 rail) const {
    WEIR_AWAIT(const auto at, contracts_with(contract_parts::payments));
    const auto id = "warm-settle-" + set.id + "-" + std::to_string(current_epoch().value / epochs_per_day);
    WEIR_AWAIT_CHECK(send(id, "warm-settle", set.payer, ethereum::settlement_call(at, rail, set.end)));
    co_return nothing{};
  }

  /// The chain announces none of this: a gateway keeps events for a day at most, and a silent provider emits none.
  void schedule(const set_observation& seen, const std::vector<deal>& deals, bool was_listed) {
    auto& known = sets_[seen.set];
    auto next = known.list_at;
    const auto within = [&](epoch& due, epoch_delta wait) {
      due = std::min(due, seen.now + std::max<epoch_delta>(wait, 1));
    };
    if (was_listed) {
      within(known.list_at, seen.data_set != 0 && !seen.is_final ? 10 : std::min(seen.period, epochs_per_day));
      if (seen.listing && seen.listing->activation != no_epoch && seen.listing->activation <= seen.now)
        within(known.list_at, seen.period - (seen.now - seen.listing->activation + seen.period - 4) % seen.period);
      if (seen.confirm_at != no_epoch)
        within(known.list_at, seen.confirm_at - seen.now);
      if (seen.listing && seen.listing->end > seen.now)
        within(known.list_at, seen.listing->end - seen.now);
    }
    for (const auto& d : deals) {
      if (d.state == deal_state::proposed)
        within(next, 1);
      else if (d.state == deal_state::intended) // the answer to a permission may have been lost, but not each time
        within(next, d.attempts == 1 || d.attempts == 2 ? 1 : request_interval);
      else if (d.state == deal_state::published)
        within(next, 10);
      else if (d.state == deal_state::activated && d.warm.covered_from > seen.now)
        within(next, seen.period / 8);
    }
    mark_at(seen.set, std::min(next, known.list_at));
  }

  deal_policy policy_;
  std::map<cid, std::set<std::string>> awaited_checks_; ///< the sets that wait, by piece
  std::map<std::string, followed_set> sets_;            ///< those that are not settled
  std::set<std::uint64_t> foreign_;                     ///< sets of the account that belong to another program or node
  std::optional<bool> was_in_debt_;
  token_amount funds_;
};

} // namespace

std::shared_ptr<service> make_set_service(service_handles handles, deal_policy policy) {
  return std::make_shared<warm_set_service>(std::move(handles), std::move(policy));
}

} // namespace weir::warm
