#include "actors/store/checks/copy_checker.hpp"

#include "actors/model/checks/copy_health.hpp"
#include "actors/model/checks/failed_ranges.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/outages.hpp"
#include "actors/model/providers/endpoint.hpp"
#include "actors/model/verdict/unread_copies.hpp"
#include "actors/model/warm/requests.hpp"
#include "actors/store/checks/probe.hpp"
#include "actors/store/checks/prompt_checks.hpp"
#include "actors/store/piece_reader/block_offsets_loader.hpp"
#include "actors/support/chain_view.hpp"
#include "actors/support/service/service.hpp"
#include "actors/support/subscription.hpp"
#include "actors/support/work_queue.hpp"
#include "messages/support/download_meter.hpp"
#include "storage/support/crash_point.hpp"

#include <algorithm>

namespace weir {

namespace {

constexpr std::chrono::seconds probe_timeout{120};
constexpr std::chrono::minutes sector_timeout{5};
constexpr std::chrono::seconds witness_timeout{30};
constexpr std::size_t max_witnesses = 3;
constexpr std::size_t max_release_requests = 1000;
/// Contents of one piece that are offloaded together share a check that is at most this old.
constexpr std::chrono::seconds release_check_lifetime{10};

/// An item is a piece, and its pass is the scheduled visit. Requested checks run outside the passes. A provider that
/// fails a check is a result; the service fails only if this node cannot run a check or record it.
class copy_checker final : public service {
public:
  copy_checker(chain_actor chain, fetcher_actor fetcher, deal_carrier_actor carrier, copy_check_options options)
      : service{{.events = options.scheduled ? kinds() : std::vector<event_kind>{}, .parallel = 2}},
        chain_{std::move(chain)}, fetcher_{std::move(fetcher)}, carrier_{std::move(carrier)}, options_{options} {
    serve(&copy_checker::confirm);
    serve(&copy_checker::check_piece);
  }

private:
  /// The checks of one piece.
  struct running_round : check_round {
    std::vector<checked_range> probes;
    bool is_encrypted = false, is_compressed = false;
    pass_listener on_pass;
    std::string local_failure; ///< why this node could not fetch a block
    status outcome;            ///< of this node's part
  };
  /// One piece of a content that waits to be confirmed.
  struct release_request {
    content_id own; ///< the content if it has deals of its own, else empty
    task_promise<nothing> verdict;
  };
  struct recent_check {
    cid piece;
    epoch at = no_epoch;
    caf::actor_clock::time_point time;
    check_results results;
  };

  static std::vector<event_kind> kinds() {
    return {event_kind::deal_active, event_kind::retrieval_failed, event_kind::retrieval_done};
  }

  // ---- one round

  /// Runs all checks at once and records their results. The task fails only when the node stops.
  task<running_round> run_round(cid piece_id, std::vector<deal> fetched, pass_listener on_pass,
                                std::vector<deal> sealed = {}) {
    running_round r;
    r.piece = piece_id;
    r.now = current_epoch();
    r.on_pass = std::move(on_pass);
    const auto began = now();
    std::vector<task<nothing>> checks;
    for (const auto& x : sealed)
      if (!x.is_warm()) // the warm service reads its proofs
        checks.push_back(query_sector(r, x));
    if (!fetched.empty())
      r.outcome = add_probes(r);
    if (r.outcome)
      for (const auto& x : fetched)
        checks.push_back(probe_provider(r, x));
    for (auto& check : checks) {
      WEIR_AWAIT_RESULT(const auto checked, std::move(check));
      if (!checked)
        r.outcome = checked.error();
    }
    WEIR_AWAIT_RESULT(const auto witnessed, find_witness(r, fetched));
    r.others_answered = witnessed.value_or(false);
    if (*env().stopping)
      co_return fail(errc::shutting_down, "The node is stopping.");

    const auto evidence = was_offline_since(env().world, began) ? without_outage(r) : check_round{r};
    const auto build = [&](const records::reader& state) { return record_checks(state, evidence, options_); };
    WEIR_AWAIT_RESULT(const auto recorded, commit(build, {.patient = false}));
    if (recorded)
      crash_point("check.recorded");
    else
      r.outcome = recorded.error();
    const auto has_passed = [](const auto& entry) { return entry.second.retrieval && !entry.second.retrieval->any(); };
    if (recorded && std::ranges::any_of(r.results, has_passed))
      env().directory->publish({notification::kind::check_passed, piece_id});
    // Without a schedule, no later round of this piece may come to clear a failure.
    report_outcome(options_.scheduled ? piece_id.text() : "requested checks", r.outcome);
    co_return r;
  }

  /// A node that has lost the chain and reached no provider has learned nothing about them.
  static check_round without_outage(check_round round) {
    const auto has_answered = [](const auto& entry) {
      const auto& outcome = entry.second.retrieval;
      return outcome && outcome->code != errc::unreachable && outcome->code != errc::timeout;
    };
    if (std::ranges::none_of(round.results, has_answered))
      for (auto& [uuid, found] : round.results)
        found.retrieval.reset();
    return round;
  }

  status add_probes(running_round& r) const {
    WEIR_TRY(r.probes, choose_probes(env(), r.piece, options_.blocks));
    WEIR_TRY(const auto p, newest()->get<piece>(r.piece));
    r.is_encrypted = p.value.encrypted;
    r.is_compressed = p.value.is_compressed();
    prompt_->add_failed_range(r.piece, r.probes);
    return {};
  }

  task<nothing> probe_provider(running_round& r, const deal& x) {
    WEIR_CO_TRY(const auto p, newest()->find<provider>(x.provider));
    if (!p)
      co_return nothing{};
    const auto probes = ranges_to_check(x, r.probes);
    const auto from = endpoint_for(p->value);
    last_probed_[x.provider] = r.now;
    for (const auto& next : probes) {
      fetch_range range{from, r.piece, next.offset, next.length};
      range.is_of_file = is_file_range(next, r.is_compressed);
      range.rereads_seek_table = true;
      WEIR_AWAIT_RESULT(const auto data, read_copy(self(), fetcher_, range,
                                                   download_meter::of_process().allow_for_limit(probe_timeout)));
      if (!data || !*data || !verify_probe(next, r.is_encrypted, **data))
        co_return note_failed_probe(r, x.uuid, next, data);
      r.results[x.uuid].returned.push_back(next);
    }
    last_answered_[x.provider] = r.now;
    if (offsets_->is_needed(*newest(), r.piece))
      WEIR_AWAIT_CHECK(load_offsets(r.piece, from));
    r.results[x.uuid].retrieval = problem{};
    if (r.on_pass)
      r.on_pass(r.results);
    co_return nothing{};
  }

  /// Returns the error if it is this node's and will not pass by itself.
  static result<nothing> note_failed_probe(running_round& r, const deal_uuid& id, const checked_range& range,
                                           const result<chunk>& data) {
    if (data || !is_local_failure(data.error().code)) {
      r.results[id].failed = range;
      r.results[id].retrieval =
          data ? problem{errc::corrupt, "The bytes that the provider returned do not match their CID."}
               : as_check_problem(data.error());
      return nothing{};
    }
    r.local_failure = data.error().message;
    if (data.error().code == errc::precondition || data.error().code == errc::internal)
      return data.error();
    return nothing{};
  }

  task<nothing> load_offsets(const cid& piece_id, const provider_endpoint& from) {
    const task_promise<nothing> done;
    offsets_->load(piece_id, {from}, [done] { done(nothing{}); });
    return done.get_task();
  }

  /// If the chain node cannot tell, its last answer stands until the next visit.
  task<nothing> query_sector(running_round& r, const deal& x) {
    WEIR_AWAIT_RESULT(const auto health, ask(sector_timeout, chain_, chain::get_sector_health{x.provider, x.sector}));
    if (health)
      r.results[x.uuid].faulty = health->faulty;
    co_return nothing{};
  }

  /// Whether a provider without a copy of the piece has answered within the hour. If none has, and a round has only
  /// repeated failures to go by, some providers of the same kind are queried.
  task<bool> find_witness(const check_round& round, const std::vector<deal>& fetched) {
    WEIR_CO_TRY(const auto deals, active_deals_of(*newest(), round.piece));
    std::set<address> holders;
    for (const auto& x : deals)
      holders.insert(x.provider);
    for (const auto& [id, at] : last_answered_)
      if (round.now - at < epochs_per_hour && !holders.contains(id))
        co_return true;
    const deal* failing = nullptr;
    for (const auto& x : fetched) {
      const auto found = round.results.find(x.uuid);
      if (found == round.results.end() || !found->second.retrieval)
        continue;
      if (!found->second.retrieval->any())
        co_return false; // that holder is the witness
      failing = grade(x).has(doubt::failed_check) ? &x : failing;
    }
    if (failing == nullptr)
      co_return false;
    WEIR_AWAIT(const auto witness, query_providers(failing->is_warm(), holders));
    if (!witness.empty())
      last_answered_[witness] = round.now;
    co_return !witness.empty();
  }

  /// Returns a provider that answers now, or an empty address.
  task<address> query_providers(bool is_warm, const std::set<address>& except) {
    if (is_warm) {
      const reconcile_key ping_all{warm::providers_item};
      WEIR_AWAIT_CHECK(env().directory->ask(self(), service_ids::warm_accounts, {}, ping_all));
    }
    std::vector<provider> candidates;
    WEIR_CO_CHECK(newest()->each<provider>([&](const stored<provider>& p) {
      if (p.value.reachable && p.value.is_warm() == is_warm && !except.contains(p.value.id))
        candidates.push_back(p.value);
      return candidates.size() < max_witnesses;
    }));
    for (const auto& p : candidates) {
      if (is_warm)
        co_return p.id;
      if (!carrier_)
        break;
      const get_ask query{endpoint_for(p)};
      WEIR_AWAIT_RESULT(const auto answer, ask(witness_timeout, carrier_, query));
      if (answer)
        co_return p.id;
    }
    co_return address{};
  }

  // ---- the schedule

  status start(const records::reader& state) override {
    if (!prompt_) {
      offsets_ = std::make_unique<block_offsets_loader>(self(), env(), fetcher_);
      prompt_ = std::make_unique<prompt_checks>(*this, std::bind_front(&copy_checker::run_prompt_round, this));
    }
    if (!options_.scheduled)
      return {};
    std::set<std::pair<epoch, cid>> visits; // the most overdue goes first
    auto scanned = state.each<deal>([&](const stored<deal>& x) {
      if (!is_checked_copy(x.value))
        return;
      const auto checked = x.value.checked_at;
      visits.emplace(std::min(next_check_at(x.value, options_), checked + epochs_per_day), x.value.piece);
      auto& last = last_probed_.try_emplace(x.value.provider, no_epoch).first->second;
      last = std::max(last, checked);
    });
    for (const auto& [due, piece_id] : visits)
      mark_at(piece_id.text(), due);
    return scanned;
  }

  void on_event(const event& e) override {
    if (e.kind != event_kind::deal_active)
      return prompt_->on_read(e);
    mark_at(std::string{fact_of(e, "piece")}, epoch{0}); // as soon as the head is known
  }

  /// When one deal is due all are fetched, because a failure only counts if other providers answer.
  task<nothing> reconcile(const std::string& key) override {
    const auto piece_id = cid_of(key);
    const auto head = current_epoch();
    WEIR_CO_TRY(const auto deals, active_deals_of(*newest(), piece_id));
    const auto is_due = [&](const deal& x) { return needs_retrieval(*newest(), x, head, last_probed_, options_); };
    const auto is_stale = [head](const deal& x) {
      return x.checked_at == no_epoch || head - x.checked_at >= epochs_per_hour || has_unchecked_failure(x);
    };
    std::vector<deal> fetched;
    if (std::ranges::any_of(deals, is_due))
      std::ranges::copy_if(deals, std::back_inserter(fetched), is_stale);
    WEIR_AWAIT_CHECK(run_round(piece_id, std::move(fetched), {}, deals));
    schedule_next(piece_id, head);
    co_return nothing{};
  }

  void schedule_next(const cid& piece_id, epoch visited) {
    const auto key = piece_id.text();
    const auto deals = active_deals_of(*newest(), piece_id);
    if (!deals)
      return mark_at(key, visited + epochs_per_day);
    if (deals->empty())
      report_outcome(key, {});
    for (const auto& x : *deals)
      mark_at(key, std::clamp(next_check_at(x, options_), visited + epochs_per_hour, visited + epochs_per_day));
  }

  task<nothing> check_piece(const request_context&, const check_piece_copies& q) { return prompt_->request(q); }

  task<nothing> run_prompt_round(cid piece_id, std::vector<deal> deals, pass_listener on_pass) {
    WEIR_AWAIT(const auto r, run_round(piece_id, deals, std::move(on_pass)));
    if (options_.scheduled)
      schedule_next(piece_id, current_epoch());
    co_return to_result(check_readable(deals, r.results, r.local_failure));
  }

  // ---- before the last local copy is dropped

  task<nothing> confirm(const request_context&, const confirm_copies& q) {
    if (release_requests_ >= max_release_requests)
      co_return fail(errc::overloaded, "Too many offloads are waiting for retrieval checks; try again.", {},
                     std::to_string(max_release_requests));
    WEIR_CO_TRY(auto verdicts, request_verdicts(q.content));
    ++release_requests_;
    run_release_checks();
    status outcome;
    for (auto& next : verdicts) {
      WEIR_AWAIT_RESULT(const auto of_piece, std::move(next));
      if (outcome)
        outcome = to_status(of_piece);
    }
    --release_requests_;
    co_return to_result(outcome);
  }

  /// Returns a task for each piece of the content that has not just passed.
  result<std::vector<task<nothing>>> request_verdicts(const content_id& id) {
    const auto state = newest();
    WEIR_TRY(const auto c, state->get<content>(id));
    WEIR_TRY(const auto places, places_of(*state, id));
    const auto parts = places.readable();
    if (parts.empty())
      return fail(errc::precondition, "The local copy is kept: the content is not packed into a piece yet.", id.value);
    WEIR_CHECK(check_copies_are_read(*state, c.value, evidence_of(env().world).read_due));
    const auto own = c.value.terms.own ? id : content_id{};
    std::vector<task<nothing>> verdicts;
    for (const auto& part : parts)
      if (!is_recent(part.piece) || !verdict_of(own, part.piece, recent_.results)) {
        verdicts.push_back(waiting_[part.piece].emplace_back(release_request{own, {}}).verdict.get_task());
        requested_.mark(part.piece);
      }
    return verdicts;
  }

  bool is_recent(const cid& piece_id) const {
    return recent_.piece == piece_id && recent_.at == current_epoch()
           && self()->clock().now() - recent_.time < release_check_lifetime;
  }

  status verdict_of(const content_id& own, const cid& piece_id, const check_results& results) const {
    auto state = newest();
    WEIR_TRY(auto deals, active_deals_of(*state, piece_id));
    return check_retrievable(*state, deals_for(own, deals), results);
  }

  /// Each task continues with the queue, so a round that ends at once does not recurse.
  void run_release_checks() {
    while (const auto next = requested_.take())
      run_detached("checks before an offload", check_for_releases(next));
  }

  task<nothing> check_for_releases(std::optional<cid> piece_id) {
    for (; piece_id; piece_id = requested_.take()) {
      const auto requests = std::move(waiting_[*piece_id]);
      waiting_.erase(*piece_id);
      WEIR_AWAIT_RESULT(const auto results, check_until_enough(*piece_id, requests));
      if (results)
        recent_ = {*piece_id, current_epoch(), self()->clock().now(), *results};
      for (const auto& request : requests)
        request.verdict(to_result(results ? verdict_of(request.own, *piece_id, *results) : to_status(results)));
      requested_.done(*piece_id);
    }
    co_return nothing{};
  }

  /// Ends as soon as enough operators have passed, so that a provider that hangs does not delay the answers.
  task<check_results> check_until_enough(const cid& piece_id, const std::vector<release_request>& requests) {
    std::set<content_id> targets;
    for (const auto& request : requests)
      targets.insert(request.own);
    WEIR_TRY(auto deals, active_deals_of(*newest(), piece_id));
    std::erase_if(deals, [&](const deal& x) { return !targets.contains(x.content); });
    const task_promise<check_results> decided;
    const auto on_pass = [this, piece_id, targets, decided](const check_results& results) {
      if (std::ranges::all_of(targets, [&](const content_id& own) { return verdict_of(own, piece_id, results).ok(); }))
        decided(results);
    };
    run_round(piece_id, std::move(deals), on_pass).map([](const running_round& r) { return r.results; }).then(decided);
    return decided.get_task();
  }

  chain_actor chain_;
  fetcher_actor fetcher_;
  deal_carrier_actor carrier_; ///< null on a node that makes no deals
  copy_check_options options_;
  std::unique_ptr<block_offsets_loader> offsets_;
  std::unique_ptr<prompt_checks> prompt_;
  std::map<address, epoch> last_probed_, last_answered_;

  std::map<cid, std::vector<release_request>> waiting_;
  work_queue<cid> requested_{8};
  std::size_t release_requests_ = 0;
  recent_check recent_;
};

} // namespace

std::shared_ptr<service> make_copy_checker(chain_actor chain, fetcher_actor fetcher, deal_carrier_actor carrier,
                                           copy_check_options options) {
  return std::make_shared<copy_checker>(std::move(chain), std::move(fetcher), std::move(carrier), options);
}

} // namespace weir
