#include "actors/store/checks/copy_checker.hpp"

#include "actors/model/checks/copy_health.hpp"
#include "actors/model/checks/failed_ranges.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/deals/piece_copies.hpp"
#include "actors/model/gate/confirmed_copies.hpp"
#include "actors/model/gate/offload_copies.hpp"
#include "actors/model/verdict/unread_copies.hpp"
#include "actors/store/checks/prompt_checks.hpp"
#include "actors/store/piece_reader/vault_fetcher.hpp"
#include "actors/support/chain_view.hpp"
#include "actors/support/service/service.hpp"
#include "actors/support/subscription.hpp"
#include "actors/support/work_queue.hpp"

#include <algorithm>

namespace weir {

namespace {

constexpr std::size_t max_release_requests = 1000;
/// Contents of one piece that are offloaded together share a check that is at most this old.
constexpr std::chrono::seconds release_check_lifetime{10};

/// An item is a piece, and its pass is the scheduled visit. Requested checks run outside the passes. A provider that
/// fails a check is a result; the service fails only if this node cannot run a check or record it.
class copy_checker final : public service {
public:
  explicit copy_checker(check_parts parts)
      : service{{.events = parts.options.scheduled ? kinds() : std::vector<event_kind>{}, .parallel = 2}},
        parts_{std::move(parts)} {
    serve(&copy_checker::check_content);
    serve(&copy_checker::check_piece);
  }

private:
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
    return {event_kind::deal_active, event_kind::deal_checked, event_kind::retrieval_failed,
            event_kind::retrieval_done};
  }

  task<finished_round> run_round(round_plan plan) {
    for (const auto& x : plan.fetched)
      last_probed_[x.provider] = current_epoch();
    prompt_->add_failed_range(plan.piece, plan.ranges);
    WEIR_AWAIT(auto done, runner_->run(std::move(plan)));
    // Without a schedule, no later round of this piece may come to clear a failure.
    report_outcome(parts_.options.scheduled ? done.piece.text() : "requested checks", done.outcome);
    co_return done;
  }

  // ---- the schedule

  status start(const records::reader& state) override {
    if (!prompt_) {
      runner_ = std::make_unique<check_runner>(*this, parts_);
      prompt_ = std::make_unique<prompt_checks>(*this, std::bind_front(&copy_checker::run_prompt_round, this));
    }
    if (!parts_.options.scheduled)
      return {};
    std::set<std::pair<epoch, cid>> visits; // the most overdue goes first
    auto scanned = state.each<deal>([&](const stored<deal>& x) {
      if (!is_checked_copy(x.value))
        return;
      const auto checked = x.value.checked_at;
      visits.emplace(std::min(next_check_at(x.value, parts_.options), checked + epochs_per_day), x.value.piece);
      auto& last = last_probed_.try_emplace(x.value.provider, no_epoch).first->second;
      last = std::max(last, checked);
    });
    for (const auto& [due, piece_id] : visits)
      mark_at(piece_id.text(), due);
    return scanned;
  }

  void on_event(const event& e) override {
    if (e.kind == event_kind::deal_active)
      mark_at(std::string{fact_of(e, "piece")}, epoch{0}); // as soon as the head is known
    else if (e.kind != event_kind::deal_checked)
      prompt_->on_read(e);
    else if (fact_of(e, "healthy") == "false") // the confirmer's checks follow no schedule
      schedule_next(cid_of(fact_of(e, "piece")), current_epoch());
  }

  /// When one deal is due all are fetched, because a failure only counts if other providers answer.
  task<nothing> reconcile(const std::string& key) override {
    const auto piece_id = cid_of(key);
    const auto head = current_epoch();
    WEIR_CO_TRY(const auto deals, active_deals_of(*newest(), piece_id));
    const auto is_due = [&](const deal& x) {
      return needs_retrieval(*newest(), x, head, last_probed_, parts_.options);
    };
    const auto is_stale = [head](const deal& x) {
      return x.checked_at == no_epoch || head - x.checked_at >= epochs_per_hour || has_unchecked_failure(x);
    };
    std::vector<deal> fetched;
    if (std::ranges::any_of(deals, is_due))
      std::ranges::copy_if(deals, std::back_inserter(fetched), is_stale);
    WEIR_AWAIT_CHECK(run_round({piece_id, std::move(fetched), deals}));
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
      mark_at(key, std::clamp(next_check_at(x, parts_.options), visited + epochs_per_hour, visited + epochs_per_day));
  }

  task<nothing> check_piece(const request_context&, const check_piece_copies& q) {
    WEIR_TRY(const bool is_in_vaults, needs_vault(*newest()));
    if (is_in_vaults)
      return ask(vaults::check_vault_files{q.piece});
    if (!parts_.chain)
      return fail(errc::no_network, "The node has neither a network nor a vault.");
    return prompt_->request(q);
  }

  task<nothing> run_prompt_round(cid piece_id, std::vector<deal> deals, pass_listener on_pass) {
    WEIR_AWAIT(const auto r, run_round({.piece = piece_id, .fetched = deals, .on_pass = std::move(on_pass)}));
    if (parts_.options.scheduled)
      schedule_next(piece_id, current_epoch());
    co_return to_result(check_readable(deals, r.results, r.local_failure));
  }

  // ---- before the last local copy is dropped

  task<nothing> check_in_vaults(content_id id) {
    WEIR_CO_TRY(const auto c, newest()->get<content>(id));
    WEIR_CO_TRY(const auto needed, copies_before_offload(*newest(), c.value, {&id, 1}));
    WEIR_CO_TRY(const auto places, places_of(*newest(), id));
    for (const auto& at : places.parts) {
      WEIR_CO_TRY(auto found, confirmed_copies(env(), *newest(), at.piece, {needed}));
      if (!found.to_check.empty()) {
        WEIR_AWAIT_CHECK(ask(vaults::check_vault_files{at.piece}));
        WEIR_CO_TRY(found, confirmed_copies(env(), *newest(), at.piece, {needed}));
      }
      if (!found.has_enough || !found.to_check.empty())
        co_return fail(errc::precondition, std::string{"The local copy is kept. "}
                                               + (needed > 1 ? needs_two_vaults : needs_attached_vault));
    }
    co_return nothing{};
  }

  task<nothing> check_content(const request_context&, const check_content_copies& q) {
    WEIR_TRY(const bool is_in_vaults, needs_vault(*newest()));
    if (!is_in_vaults && !parts_.chain)
      return fail(errc::no_network,
                  "The local copy is kept: without a devnet or a chain no retrieval check can be run. "
                  "`weir offload --force` drops it anyway.");
    return is_in_vaults ? check_in_vaults(q.content) : check_at_providers(q);
  }

  task<nothing> check_at_providers(const check_content_copies& q) {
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
    run_round({.piece = piece_id, .fetched = std::move(deals), .on_pass = on_pass})
        .map([](const finished_round& r) { return r.results; })
        .then(decided);
    return decided.get_task();
  }

  check_parts parts_;
  std::unique_ptr<check_runner> runner_;
  std::unique_ptr<prompt_checks> prompt_;
  std::map<address, epoch> last_probed_;

  std::map<cid, std::vector<release_request>> waiting_;
  work_queue<cid> requested_{8};
  std::size_t release_requests_ = 0;
  recent_check recent_;
};

} // namespace

std::shared_ptr<service> make_copy_checker(check_parts parts) {
  return std::make_shared<copy_checker>(std::move(parts));
}

} // namespace weir
