#include "actors/filecoin/deals/maker/deal_maker.hpp"

#include "actors/filecoin/deals/maker/deal_intents.hpp"
#include "actors/filecoin/deals/maker/market_planner.hpp"
#include "actors/filecoin/deals/maker/warm_planner.hpp"
#include "actors/model/cluster/consensus_records.hpp"
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/deals/needs.hpp"
#include "actors/model/deals/piece_copies.hpp"
#include "actors/model/replicas/replicas.hpp"
#include "actors/model/transfers/requests.hpp"
#include "actors/model/warm/pull_sources.hpp"
#include "actors/store/holdings/disk_account.hpp"
#include "actors/support/subscription.hpp"
#include "storage/filecoin/provider_filter.hpp"
#include "storage/records/groups/content_groups.hpp"

namespace weir {

namespace {

constexpr std::size_t max_parallel_plans = 256; ///< so many addresses may wait for their money

/// Routes events and requests to the classes of this folder, and runs the steps of each pass in order. An item is a
/// replication target. Each member uses only the service's frame and the members that are declared before it.
class deal_maker final : public service {
public:
  deal_maker(deal_maker_parts parts, deal_policy policy);

private:
  static std::vector<event_kind> kinds();
  status start(const records::reader& state) override;
  void on_event(const event& e) override;
  void on_tick(epoch head) override;
  task<nothing> on_plan_piece(const request_context& c, const plan_piece& q);
  task<nothing> on_restore_for_upload(const request_context& c, const warm::restore_for_upload& q);
  task<nothing> on_delivery_ended(const request_context& c, const delivery_ended& q);
  task<nothing> on_plan_car(const request_context& c, const plan_car& q);
  task<nothing> on_car_staged(const request_context& c, const car_staged& q);

  task<nothing> reconcile(const std::string& item) override;
  task<plan_outcome> make_plan(target_plan& p);
  result<bool> load_plan(target_plan& p);
  task<nothing> record_outcome(const target_plan& p, const plan_outcome& outcome);
  void release_turn(const target_plan& p);

  deal_maker_parts parts_;
  deal_policy policy_; ///< its `renew_before` follows the disk account's forecast
  epoch_delta min_renewal_lead_ = policy_.renew_before;
  std::vector<task_promise<nothing>> awaiting_head_; ///< passes that began before the first tick

  plan_scheduler scheduler_{*this, policy_};
  piece_reshaper reshaper_{*this, policy_};
  plan_budgets budgets_{*this, policy_, parts_.limits, parts_.requires_budget};
  provider_chooser providers_{*this, policy_, parts_.limits, scheduler_};
  transfer_turns turns_{*this, policy_, scheduler_};
  plan_funding funding_{*this, scheduler_, budgets_};
  car_admitter admitter_{*this, policy_, parts_.pieces.approve_padding, scheduler_, providers_, budgets_, turns_};
  paid_restores paid_{*this, scheduler_};
  piece_preparer preparer_{*this, policy_, parts_.shelf, scheduler_, admitter_, reshaper_, paid_};
  intent_committer committer_{*this, scheduler_, providers_, budgets_};
  market_planner market_{*this,      policy_,  parts_, scheduler_, reshaper_,
                         providers_, budgets_, turns_, funding_,   committer_};
  warm_planner warm_{*this, scheduler_, reshaper_, budgets_, preparer_, committer_};
};

deal_maker::deal_maker(deal_maker_parts parts, deal_policy policy)
    : service{{.events = kinds(), .parallel = max_parallel_plans, .contents = content_events::per_set}},
      parts_{std::move(parts)}, policy_{policy} {
  serve(&deal_maker::on_plan_piece);
  serve(&deal_maker::on_restore_for_upload);
  serve(&deal_maker::on_delivery_ended);
  serve(&deal_maker::on_plan_car);
  serve(&deal_maker::on_car_staged);
}

std::vector<event_kind> deal_maker::kinds() {
  using enum event_kind;
  return {piece_built,          piece_approved, content_wanted,      provider_seen,  provider_changed, chain_back,
          message_landed,       wallet_created, replication_changed, deal_activated, metrics_updated,  user_changed,
          deal_published,       deal_rejected,  deal_failed,         deal_slashed,   deal_unhealthy,   payments_resumed,
          warm_account_changed, deal_expired,   store_damaged,       store_repaired, deal_checked,     replica_stored,
          vault_changed,        archive_changed};
}

/// Marks all pieces that are not placed, and all contents whose terms are open. Placed pieces wait for their renewals.
status deal_maker::start(const records::reader& state) {
  reshaper_.start(parts_);
  auto seen = state.each<piece>([&](const stored<piece>& p) {
    if (p.value.state != piece_state::retired && p.value.state != piece_state::placed)
      scheduler_.mark_targets(state, p.value);
  });
  if (seen)
    seen = state.each<deal>([&](const stored<deal>& x) {
      scheduler_.schedule_renewal(x.value);
      providers_.load_trial(x.value);
      if (awaits_bytes(x.value)) // its piece must be here, and an intent goes on
        scheduler_.mark_target({x.value.piece, x.value.content});
    });
  const auto has_open_terms = [](const content& c) { return c.terms.open; };
  if (seen)
    seen = records::each_set_if(state, has_open_terms, [&](const records::content_set& set) -> result<bool> {
      if (has_open_terms(set.sample))
        scheduler_.mark_content(set.sample.id);
      return true;
    });
  return seen;
}

void deal_maker::on_event(const event& e) {
  using enum event_kind;
  switch (e.kind) {
  case piece_built:
  case piece_approved:
  case store_damaged: // a block is no piece
  case store_repaired:
    return scheduler_.mark_piece(cid_of(e.subject));
  case replica_stored: // the deals may have been postponed because too few members had room for the piece
    if (const cluster::object_id object{e.subject}; cluster::kind_of(object) == cluster::object_kind::piece)
      scheduler_.mark_piece(cid_of(cluster::name_of(object)));
    return;
  case content_wanted:
    return scheduler_.mark_content(content_id{e.subject});
  case replication_changed:
  case metrics_updated:
    return scheduler_.mark_waiting_replicas();
  case user_changed:
    budgets_.on_event(e);
    return scheduler_.mark_waiting(false);
  case provider_seen:
  case provider_changed:
    return scheduler_.mark_waiting(true);
  case chain_back:
  case message_landed:
  case wallet_created:
  case payments_resumed:
  case warm_account_changed:
    return scheduler_.mark_waiting(false);
  case archive_changed:
    return fact_of(e, "holders").empty() ? void() : report_outcome("marking all pieces", start(*newest()));
  case vault_changed: // it may be the only source of a piece that lacks copies
    if (fact_of(e, "attached") == "true")
      scheduler_.mark_waiting(false);
    return;
  case deal_checked:
    return providers_.note_trial(deal_uuid{e.subject});
  default: // the events of deals
    providers_.note_trial(deal_uuid{e.subject});
    budgets_.on_event(e);
    env().directory->notify(wake_cars{});
  }
}

void deal_maker::on_tick(epoch head) {
  policy_.renew_before = std::max(min_renewal_lead_, parts_.shelf->ledger().disk().renewal_lead());
  for (const auto& resume : std::exchange(awaiting_head_, {}))
    resume(nothing{});
  scheduler_.mark_due(head);
  paid_.on_tick(head);
}

task<nothing> deal_maker::on_plan_piece(const request_context&, const plan_piece& q) {
  scheduler_.mark_piece(q.piece);
  return nothing{};
}

task<nothing> deal_maker::on_restore_for_upload(const request_context&, const warm::restore_for_upload& q) {
  preparer_.note_failed_pull(q.piece);
  scheduler_.mark_piece(q.piece);
  return nothing{};
}

task<nothing> deal_maker::on_delivery_ended(const request_context& /* c */, const delivery_ended& q) {
  budgets_.on_delivery_ended();
  scheduler_.mark_target({q.piece, q.content});
  return nothing{};
}

task<nothing> deal_maker::on_plan_car(const request_context& /* c */, const plan_car& q) {
  scheduler_.mark_target(q.key);
  return nothing{};
}

task<nothing> deal_maker::on_car_staged(const request_context& /* c */, const car_staged& q) {
  preparer_.end_restore(q.key, q.outcome);
  return nothing{};
}

/// A plan that fails is retried by epochs and after news, so the pass itself succeeds.
task<nothing> deal_maker::reconcile(const std::string& item) {
  if (current_epoch() == no_epoch)
    WEIR_AWAIT_CHECK(awaiting_head_.emplace_back().get_task());
  target_plan p;
  p.key = plan_scheduler::target_of(item);

  WEIR_AWAIT_RESULT(const auto outcome, make_plan(p));
  WEIR_AWAIT_RESULT(const auto recorded, outcome ? record_outcome(p, *outcome) : task<nothing>{outcome.error()});
  const bool is_in_line = outcome && outcome->what == plan_outcome::kind::in_line;
  const bool is_retry_open =
      scheduler_.has_retry(p.key) && (is_in_line || p.is_staging || preparer_.is_restoring(p.key.piece));
  if (!recorded)
    scheduler_.postpone(p.key, recorded.error());
  else if (!is_retry_open)
    report_outcome(item, {});

  const bool is_under_way = is_in_line || p.stays_queued || preparer_.is_restoring(p.key.piece);
  if (outcome && outcome->what == plan_outcome::kind::payable)
    paid_.confirm(p.key);
  else if (p.payment > payment_check::queued && !is_under_way)
    paid_.end_turn(p.key);
  if (!is_in_line && !p.stays_queued)
    turns_.leave_queue(p.key);
  if (!is_in_line)
    release_turn(p);
  funding_.mark_next_in_line();
  co_return nothing{};
}

task<plan_outcome> deal_maker::make_plan(target_plan& p) {
  scheduler_.unblock(p.key);
  providers_.cancel_trial_wait(p.key);
  const auto exists = load_plan(p);
  p.payment = paid_.stage_of(p);
  if (!exists || !*exists) {
    scheduler_.cancel_retry(p.key);
    scheduler_.remove_waiting_replica(p.key);
    budgets_.clear_obstacle(p.key);
    WEIR_CO_CHECK(exists);
    co_return plan_outcome::done();
  }
  if (p.payment == payment_check::queued)
    co_return plan_outcome::done();
  WEIR_AWAIT_CHECK(admitter_.apply_replication(p, true));
  for (const auto& x : p.present) {
    scheduler_.schedule_renewal(x);
    preparer_.review_failed_download(x);
  }
  WEIR_AWAIT_CHECK(providers_.shorten_bans(p));
  WEIR_AWAIT(const auto unprepared, preparer_.prepare(p));
  if (unprepared)
    co_return *unprepared;
  if (p.plan.wanted == 0)
    co_return plan_outcome::satisfied();
  // A plan that waited for the end of a pause would have old start epochs, and miss the deals adopted meanwhile.
  if (const auto pause = newest()->get<cluster::payment_pause>(cluster::payment_pause::key))
    co_return plan_outcome::wait(fail(errc::precondition, "Payments are paused since the " + pause->value.reason
                                                              + ", so no deal is made until you run `weir resume`."));

  WEIR_AWAIT(p.client, funding_.payer_of(p));
  if (!funding_.enter_line(p))
    co_return plan_outcome::in_line();
  // The payer's previous plan may have made deals for the same piece.
  WEIR_CO_TRY(p.present, deals_of_piece(*newest(), p.key.piece));
  WEIR_AWAIT_CHECK(admitter_.apply_replication(p, false));
  if (p.admission.blocked.code != errc::none)
    co_return admitter_.wait_for_room(p);
  if (p.plan.wanted == 0)
    co_return plan_outcome::satisfied();
  WEIR_AWAIT(auto outcome, p.terms.warm ? warm_.plan(p) : market_.plan(p));
  co_return outcome;
}

/// Returns false if the target is gone. Its intents are resumed in any case, because they may have arrived.
result<bool> deal_maker::load_plan(target_plan& p) {
  const auto state = newest();
  WEIR_TRY(p.present, deals_of_piece(*state, p.key.piece));
  const auto counting = deals_for(p.key.own, p.present);
  for (const auto& x : counting)
    if (x.state == deal_state::intended)
      committer_.begin_delivery(x, true);
  WEIR_TRY(auto found, state->find<piece>(p.key.piece));
  WEIR_TRY(const bool is_in_vaults, needs_vault(*state));
  if (!found || found->value.state == piece_state::retired || is_in_vaults)
    return false;
  p.what = std::move(found->value);
  if (p.key.own.value.empty()) {
    p.copies = p.what.copies;
    p.terms = terms_for(p.what.providers);
    p.plan = plan_deals(p.what, counting, policy_, current_epoch());
    return true;
  }
  WEIR_TRY(const auto c, state->find<content>(p.key.own));
  if (!c || !c->value.terms.own)
    return false;
  p.copies = c->value.copies;
  p.terms = c->value.terms;
  p.plan = plan_deals(c->value, counting, policy_, current_epoch());
  return true;
}

/// The pass waits for this, so that it cannot overwrite the outcome of a later plan.
task<nothing> deal_maker::record_outcome(const target_plan& p, const plan_outcome& outcome) {
  const auto& key = p.key;
  const auto& why = outcome.why;
  if (outcome.what == plan_outcome::kind::satisfied) {
    scheduler_.cancel_retry(key);
    preparer_.reset_restore_backoff(key.piece);
    budgets_.clear_obstacle(key);
    if (key.own.value.empty() && p.what.problem.any())
      WEIR_AWAIT_CHECK(commit([&](const records::reader& state) { return show_piece_problem(state, key.piece, {}); }));
  } else if (outcome.what == plan_outcome::kind::waiting) {
    scheduler_.set_retry(key, outcome.retry_at != no_epoch ? outcome.retry_at
                                                           : current_epoch() + plan_scheduler::retry_late);
    const auto show_on_piece = [&](const records::reader& state) -> result<transaction_builder> {
      WEIR_TRY(const auto found, state.find<piece>(key.piece));
      if (!found || !found->value.awaits_approval || found->value.problem.any())
        return transaction_builder{};
      return show_piece_problem(state, key.piece, {why.code, why.message});
    };
    if (why.code == errc::needs_approval && !key.own.value.empty()) // the operator approves pieces, not contents
      WEIR_AWAIT_CHECK(commit(show_on_piece));
    WEIR_AWAIT_CHECK(scheduler_.show_problem(key, why));
  }
  co_return nothing{};
}

/// Releases the plan's share of the budgets, its place in the payer's line and its claim on providers.
void deal_maker::release_turn(const target_plan& p) {
  const auto& key = p.key;
  budgets_.release(p);
  funding_.leave_line(key);
  providers_.release(key);
  if (!key.own.value.empty())
    env().directory->notify(end_car_plan{key, p.admission.is_queued, p.stays_queued});
}

} // namespace

std::shared_ptr<service> make_deal_maker(deal_maker_parts parts, deal_policy policy, bool checks_copies) {
  if (!checks_copies)
    policy.trial_deals = 0;
  return std::make_shared<deal_maker>(std::move(parts), policy);
}

} // namespace weir
