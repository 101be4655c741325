#include "actors/filecoin/providers/selector.hpp"

#include "actors/filecoin/providers/newcomers.hpp"
#include "actors/model/datasets/replication_tables.hpp"
#include "actors/model/deals/provider_record.hpp"
#include "actors/model/providers/endpoint.hpp"
#include "actors/model/providers/provider_choices.hpp"
#include "actors/model/warm/storage_rules.hpp"
#include "actors/support/service/service.hpp"
#include "storage/filecoin/address_text.hpp"

#include <set>

namespace weir {

namespace {

/// An item is a provider's address, and its pass queries the chain and the provider. A provider that does not answer
/// is recorded as such, which is no failure of the pass.
class miner_selector final : public service {
public:
  miner_selector(chain_actor chain, deal_carrier_actor carrier, selector_options options)
      : service{{.events = {event_kind::archive_changed, event_kind::replication_created},
                 .parallel = options.at_once}},
        chain_{std::move(chain)}, carrier_{std::move(carrier)}, options_{std::move(options)}, times_{options_.pauses} {
    serve(&miner_selector::select);
  }

private:
  static constexpr std::chrono::seconds query_timeout{60};

  /// How far the first queries of the listed providers have come.
  enum class discovery : std::uint8_t {
    running,
    complete,
    outdated, ///< complete, but the chain may list more providers by now
  };

  static bool speaks_no_http(const provider& p) { return !p.reachable && p.problem.code == errc::unsupported; }

  /// Discovery takes hours on a large network, so after a few epochs a selection takes the providers found so far if
  /// they are enough. It requests a new list at most once, because a list can take longer than it stays fresh.
  task<selection_answer> select(const request_context&, const select_providers& q) {
    const auto deadline = current_epoch() + options_.patience;
    begin_survey();
    if (options_.limits.only.empty()) {
      add_providers(q.selection.terms.only);
      add_providers(q.selection.terms.trusted);
    }
    auto next = next_progress();
    advance();
    for (bool has_relisted = false;; next = next_progress()) {
      WEIR_AWAIT(const auto progress, std::move(next));
      if (progress == discovery::running && current_epoch() < deadline)
        continue;
      WEIR_CO_TRY(const auto all, recorded_providers());
      auto found = accounts::choose_unsuspended(*newest(), q.selection, all, options_.limits, current_epoch());
      if (found.chosen.size() + found.deferred >= q.selection.wanted)
        co_return found;
      if (progress == discovery::running)
        continue;
      if (progress == discovery::complete || std::exchange(has_relisted, true))
        co_return found;
      if (is_list_outdated()) { // another selection may have just requested it
        has_list_ = false;
        refresh_list(current_epoch());
      }
    }
  }

  /// Ends with the next tick, or when discovery is complete.
  task<discovery> next_progress() { return selections_.emplace_back().get_task(); }

  void wake_selections(discovery progress) {
    for (const auto& wake : std::exchange(selections_, {}))
      wake(progress);
  }

  /// A node that stores in warm storage surveys the market only once it has a use for it.
  status start(const records::reader& state) override {
    if (!uses_market_) {
      WEIR_TRY(uses_market_, wants_market(state));
    }
    return state.each<deal>([this](const stored<deal>& d) {
      uses_market_ = uses_market_ || (!d.value.is_warm() && is_good(d.value.state));
      return !uses_market_;
    });
  }

  /// A replication ranks the recorded providers before it asks for a selection.
  result<bool> wants_market(const records::reader& state) const {
    WEIR_TRY(bool is_all_warm, warm::resolves_to_warm(state, env().archive.get(), storage_choice::inherit));
    WEIR_CHECK(state.each<replication>([&is_all_warm](const stored<replication>& r) {
      is_all_warm = is_all_warm && r.value.storage == storage_choice::warm;
      return is_all_warm;
    }));
    return !is_all_warm;
  }

  void on_event(const event& /* e */) override {
    if (uses_market_)
      return;
    if (const auto is_wanted = wants_market(*newest()); !is_wanted || *is_wanted) // a needless survey does no harm
      begin_survey();
  }

  void begin_survey() {
    if (!std::exchange(uses_market_, true) && current_epoch() != no_epoch)
      on_tick(current_epoch());
  }

  void on_tick(epoch head) override {
    if (!uses_market_)
      return;
    has_ticked_ = true;
    if (listed_at_ == no_epoch || head >= listed_at_ + options_.list_every)
      refresh_list(head);
    is_chain_silent_ = false;
    report_outcome("provider records", newest()->each<provider>([&](const stored<provider>& p) {
      if (known_.contains(p.value.id) && times_.due(p.value, head))
        mark(filecoin::to_text(p.value.id));
    }));
    advance();
    wake_selections(discovery::running);
  }

  /// Gives the free passes to providers without a record, and answers the selections once none is left.
  void advance(std::size_t ending_passes = 0) {
    while (queued_items() < options_.at_once + ending_passes && !is_chain_silent_) {
      const auto id = unrecorded_.next(env().records());
      if (!id)
        break;
      mark_first_query(*id);
    }
    if (is_discovery_complete())
      wake_selections(is_list_outdated() ? discovery::outdated : discovery::complete);
  }

  /// Only first queries count, so a provider that has become silent delays no selection. Neither does a failed list.
  bool is_discovery_complete() const {
    if (!has_ticked_) // without a head, named providers are judged by their records
      return !known_.empty() && current_epoch() == no_epoch;
    return listed_at_ == no_epoch || (has_list_ && first_queries_.empty() && unrecorded_.empty());
  }

  bool is_list_outdated() const {
    return options_.limits.only.empty() && listed_at_ != no_epoch
           && listed_at_ + options_.list_again <= current_epoch();
  }

  /// It is no pass, so that it does not wait behind silent providers. The next tick retries a failure.
  void refresh_list(epoch head) {
    listed_at_ = head;
    read_list().then([this](const result<nothing>& outcome) {
      report_outcome("list of providers", to_status(outcome));
      if (!outcome)
        listed_at_ = no_epoch;
      advance();
    });
  }

  task<nothing> read_list() {
    auto listed = options_.limits.only;
    const bool is_open = listed.empty();
    if (is_open) {
      WEIR_AWAIT(listed, ask(query_timeout, chain_, chain::list_miners{}));
    }
    WEIR_CO_TRY(const auto recorded, recorded_providers());
    has_list_ = true;
    if (is_open)
      report_outcome("deal records", add_providers_in_use(recorded));
    std::set<address> recorded_ids;
    for (const auto& p : recorded) {
      recorded_ids.insert(p.id);
      // One with a peer id may be a Boost provider that a version without libp2p recorded.
      if (is_open && speaks_no_http(p) && p.peer_id.empty() && known_.insert(p.id).second)
        times_.unusable(p.id, current_epoch()); // a restart is no reason to query it again
    }
    std::vector<address> unrecorded;
    for (const auto& id : listed)
      recorded_ids.contains(id) ? add_provider(id) : unrecorded.push_back(id);
    unrecorded_.take(std::move(unrecorded), current_epoch(), env().records());
    co_return nothing{};
  }

  /// The chain lists only providers with consensus power. One that is reachable or has our deals may be too small.
  status add_providers_in_use(const std::vector<provider>& recorded) {
    for (const auto& p : recorded)
      if (p.reachable && !p.is_warm())
        add_provider(p.id);
    return newest()->each<deal>([this](const stored<deal>& x) {
      if (is_good(x.value.state))
        add_provider(x.value.provider);
    });
  }

  void add_providers(const std::vector<address>& ids) {
    for (const auto& id : ids)
      add_provider(id);
  }

  void add_provider(const address& id) {
    if (!id.empty() && id.kind() == address::protocol::id && known_.insert(id).second)
      mark_first_query(id);
  }

  void mark_first_query(const address& id) {
    first_queries_.insert(id);
    mark(filecoin::to_text(id));
  }

  /// The provider is queried again when a list or a selection names it.
  void forget(const address& id) {
    first_queries_.erase(id);
    known_.erase(id);
  }

  task<nothing> reconcile(const std::string& key) override {
    WEIR_CO_TRY(const auto id, filecoin::parse_address(key));
    WEIR_AWAIT_RESULT(auto outcome, refresh(id));
    advance(1);
    co_return outcome;
  }

  task<nothing> refresh(const address& id) {
    const auto found = newest()->get<provider>(id);
    auto p = found ? found->value : provider{};
    p.id = id;
    if (times_.needs_entry(p, current_epoch())) {
      WEIR_AWAIT_RESULT(const auto entry, ask(query_timeout, chain_, chain::get_miner{id}));
      if (!entry) {
        WEIR_AWAIT_CHECK(on_entry_error(p, found.ok(), entry.error()));
        co_return nothing{};
      }
      p = with_chain_entry(p, *entry);
      if (!p.multiaddrs.empty())
        times_.read_entry(id, current_epoch());
    }
    if (!p.multiaddrs.empty()) {
      WEIR_AWAIT(p, query_provider(p));
      WEIR_AWAIT_CHECK(record(p, speaks_no_http(p)));
    } else if (found || !unrecorded_.many()) {
      p = without_answer(p, fail(errc::unreachable, "The provider has no network address on chain."));
      WEIR_AWAIT_CHECK(record(p, true));
    } else {
      forget(id); // a large network has too many of these to record them
    }
    co_return nothing{};
  }

  /// A silent chain node says nothing about the provider. A recorded one stays as it is, and one of many unrecorded
  /// ones waits for the next tick.
  task<nothing> on_entry_error(const provider& p, bool is_recorded, const error& why) {
    const bool is_silent = why.code == errc::unreachable || why.code == errc::timeout || why.code == errc::overloaded;
    if (is_recorded ? !is_silent : why.code != errc::not_found && !unrecorded_.many()) {
      const auto unanswered = without_answer(p, why);
      return record(unanswered, speaks_no_http(unanswered));
    }
    is_recorded ? times_.failed(p.id, current_epoch()) : forget(p.id);
    if (!is_recorded && is_silent)
      unrecorded_.put_back(p.id);
    is_chain_silent_ = is_silent;
    return nothing{};
  }

  /// Not every chain node reports power and sectors. The recorded figures stay then.
  task<provider> query_provider(provider p) {
    WEIR_AWAIT_RESULT(const auto offer, ask(query_timeout, carrier_, get_ask{endpoint_for(p)}));
    if (!offer)
      co_return without_answer(p, offer.error());
    p = with_ask(p, *offer, current_epoch());
    WEIR_AWAIT_RESULT(const auto power, ask(query_timeout, chain_, chain::get_power{p.id}));
    if (power)
      p = with_power(p, *power);
    WEIR_AWAIT_RESULT(const auto sectors, ask(query_timeout, chain_, chain::get_sectors{p.id}));
    if (sectors)
      p = with_sectors(p, *sectors);
    co_return p;
  }

  /// Schedules the provider's next query, and commits its record.
  task<nothing> record(provider p, bool is_unusable) {
    p.reachable ? times_.answered(p.id, current_epoch()) : times_.failed(p.id, current_epoch());
    if (is_unusable)
      times_.unusable(p.id, current_epoch());
    known_.insert(p.id);
    const auto build = [&](const records::reader& state) { return note_provider(state, p, current_epoch()); };
    WEIR_AWAIT_RESULT(auto outcome, commit(build));
    first_queries_.erase(p.id);
    co_return outcome;
  }

  result<std::vector<provider>> recorded_providers() const {
    std::vector<provider> all;
    WEIR_CHECK(newest()->each<provider>([&](const stored<provider>& p) { all.push_back(p.value); }));
    return all;
  }

  chain_actor chain_;
  deal_carrier_actor carrier_;
  selector_options options_;
  ask_times times_;
  std::set<address> known_;         ///< queried again when their records are stale
  newcomers unrecorded_;            ///< listed, and not marked yet
  std::set<address> first_queries_; ///< marked for the first time since the start
  epoch listed_at_ = no_epoch;
  bool has_ticked_ = false, has_list_ = false, uses_market_ = false;
  bool is_chain_silent_ = false; ///< until the next tick
  std::vector<task_promise<discovery>> selections_;
};

} // namespace

std::shared_ptr<service> make_miner_selector(chain_actor chain, deal_carrier_actor carrier, selector_options options) {
  return std::make_shared<miner_selector>(std::move(chain), std::move(carrier), std::move(options));
}

} // namespace weir
