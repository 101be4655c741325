#include "actors/deals/maker/deal_maker.hpp"

#include "actors/deals/maker/maker_state.hpp"
#include "actors/holdings/disk_account.hpp"
#include "actors/model/deals/needs.hpp"
#include "messages/support/log.hpp"
#include "storage/records/content_groups.hpp"

namespace weir {

namespace {

constexpr std::size_t max_parallel_plans = 256; ///< so many addresses may wait for their money

/// Whether the error only delays deals by design, or is a matter for the content's owner and not for the operator.
bool is_ordinary_delay(const promise_key& key, errc code) {
  using enum errc;
  return code == overloaded || code == cancelled || code == shutting_down || code == not_leader || code == precondition
         || code == no_providers || code == over_budget || (code == insufficient_funds && !key.own.value.empty());
}

} // namespace

deal_maker::deal_maker(deal_maker_parts parts, deal_policy policy)
    : service{{.events = kinds(), .parallel = max_parallel_plans, .contents = content_events::per_set}},
      parts{std::move(parts)}, policy{policy} {
  serve(&deal_maker::on_plan_piece);
  serve(&deal_maker::on_restore_for_upload);
  serve(&deal_maker::on_delivery_ended);
  serve(&deal_maker::on_plan_car);
  serve(&deal_maker::on_car_staged);
}

/// Placed pieces are looked at when a renewal comes; all others now. So are
/// contents whose terms are open, however well placed their piece is.
status deal_maker::start(const records::reader& state) {
  if (!leaver) {
    auto& system = self()->system();
    self()->link_to(leaver = spawn_leaver(system, env(), parts.shelf, parts.pieces, parts.limits));
    self()->link_to(repacker = spawn_repacker(system, env(), parts.shelf, parts.pieces, parts.limits));
    self()->link_to(splitter = budgets::spawn_piece_splitter(system, env(), parts.shelf, parts.pieces, parts.limits));
  }
  auto seen = state.each<piece>([&](const stored<piece>& p) {
    if (p.value.state != piece_state::retired && p.value.state != piece_state::placed)
      for (auto& key : promises_of(state, p.value))
        mark_target(key);
  });
  if (seen)
    seen = state.each<deal>([&](const stored<deal>& x) {
      note_renewal(x.value);
      trials.note(x.value);
      if (awaits_bytes(x.value)) // its piece must be here, and an intent goes on
        mark_target({x.value.piece, x.value.content});
    });
  const auto has_open_terms = [](const content& c) { return c.terms.open; };
  if (seen)
    seen = records::each_set_if(state, has_open_terms, [&](const records::content_set& set) -> result<bool> {
      if (has_open_terms(set.sample))
        mark_content(set.sample.id);
      return true;
    });
  return seen;
}

std::vector<promise_key> deal_maker::promises_of(const records::reader& state, const piece& p) const {
  std::vector<promise_key> found{{p.cid, {}}};
  auto own = contents_on_own_terms(state, p);
  if (!own)
    spdlog::error("deal_maker: cannot read the contents of piece {}: {}", p.cid.text(), to_string(own.error()));
  for (std::size_t i = 0; own && i < own->size(); ++i)
    found.push_back({p.cid, (*own)[i].id});
  return found;
}

std::vector<event_kind> deal_maker::kinds() {
  using enum event_kind;
  return {piece_built,          piece_approved, content_wanted,      provider_seen,  provider_changed, chain_back,
          message_landed,       wallet_created, replication_changed, deal_activated, metrics_updated,  user_changed,
          deal_published,       deal_rejected,  deal_failed,         deal_slashed,   deal_unhealthy,   payments_resumed,
          warm_account_changed, deal_expired,   store_damaged,       store_repaired, deal_checked};
}

void deal_maker::on_event(const event& e) {
  using enum event_kind;
  switch (e.kind) {
  case piece_built:
  case piece_approved:
  case store_damaged: // a block is no piece
  case store_repaired:
    return mark_piece(cid_of(e.subject));
  case content_wanted:
    return mark_content(content_id{e.subject});
  case replication_changed:
  case metrics_updated:
    for (const auto& key : waiting_replicas)
      mark_target(key);
    return;
  case user_changed:
    return note_budget_event(e);
  case provider_seen:
  case provider_changed:
    return mark_waiting(true);
  case chain_back:
  case message_landed:
  case wallet_created:
  case payments_resumed:
  case warm_account_changed:
    return mark_waiting(false);
  case deal_checked:
    return note_trial(deal_uuid{e.subject});
  default: // the events of deals
    note_trial(deal_uuid{e.subject});
    note_budget_event(e);
    env().directory->notify(wake_cars{});
  }
}

void deal_maker::on_tick(epoch head) {
  policy.renew_before = std::max(min_renewal_lead, parts.shelf->ledger().disk().renewal_lead());
  for (const auto& resume : std::exchange(awaiting_head, {}))
    resume(nothing{});
  while (!renewals.empty() && renewals.begin()->first - policy.renew_before <= head) {
    mark_target(renewals.begin()->second);
    renewals.erase(renewals.begin());
  }
  for (auto& [key, at] : waiting)
    if (at <= head) {
      at = head + retry_soon; // until its next plan says otherwise
      mark_target(key);
    }
}

void deal_maker::mark_piece(const cid& id) {
  auto state = newest();
  if (auto p = state->find<piece>(id); p && *p)
    for (auto& key : promises_of(*state, (*p)->value))
      mark_target(key);
}

void deal_maker::mark_content(const content_id& id) {
  auto seen = newest()->each<placement>(
      [&](const stored<placement>& p) {
        mark_target({p.value.piece, id});
      },
      {records::encode_prefix(id), {}});
  if (!seen)
    spdlog::error("deal_maker: cannot read the placements of content {}: {}", id.value, to_string(seen.error()));
}

void deal_maker::mark_waiting(bool providers_changed) {
  for (auto& [key, at] : waiting)
    if (providers_changed || !blocked_replicas.contains(key))
      mark_target(key);
}

task<nothing> deal_maker::on_plan_piece(const request_context&, const plan_piece& q) {
  mark_piece(q.piece);
  return nothing{};
}

std::string deal_maker::item_of(const promise_key& key) {
  return key.own.value.empty() ? key.piece.text() : key.piece.text() + "/" + key.own.value;
}

/// A plan that fails is retried by epochs and after news, so the pass itself succeeds.
task<nothing> deal_maker::reconcile(const std::string& item) {
  if (current_epoch() == no_epoch)
    WEIR_AWAIT_CHECK(awaiting_head.emplace_back().get_task());
  const auto slash = item.find('/');
  target_plan p;
  p.key = {cid_of(item.substr(0, slash)), content_id{slash == std::string::npos ? "" : item.substr(slash + 1)}};

  WEIR_AWAIT_RESULT(const auto outcome, make_plan(p));
  WEIR_AWAIT_RESULT(const auto recorded, outcome ? record_outcome(p, *outcome) : task<nothing>{outcome.error()});
  const bool is_in_line = outcome && outcome->what == plan_outcome::kind::in_line;
  const bool is_retry_open = waiting.contains(p.key) && (is_in_line || p.is_staging || restoring.contains(p.key.piece));
  if (!recorded)
    postpone(p.key, recorded.error());
  else if (!is_retry_open)
    report_outcome(item, {});

  if (!is_in_line && !p.stays_queued)
    leave_queue(p.key);
  if (!is_in_line)
    release_turn(p);
  while (const auto next = payers.called())
    mark_target(*next);
  co_return nothing{};
}

/// The pass waits for this, so that it cannot overwrite the outcome of a later plan.
task<nothing> deal_maker::record_outcome(const target_plan& p, const plan_outcome& outcome) {
  const auto& key = p.key;
  const auto& why = outcome.why;
  if (outcome.what == plan_outcome::kind::satisfied) {
    waiting.erase(key);
    unrestorable_since.erase(key.piece);
    upkeep.clear_obstacle(key);
    if (key.own.value.empty() && p.what.problem.any())
      WEIR_AWAIT_CHECK(commit([&](const records::reader& state) { return show_piece_problem(state, key.piece, {}); }));
  } else if (outcome.what == plan_outcome::kind::waiting) {
    waiting[key] = outcome.retry_at != no_epoch ? outcome.retry_at : current_epoch() + retry_late;
    const auto show_on_piece = [&](const records::reader& state) -> result<transaction_builder> {
      WEIR_TRY(const auto found, state.find<piece>(key.piece));
      if (!found || !found->value.awaits_approval || found->value.problem.any())
        return transaction_builder{};
      return show_piece_problem(state, key.piece, {why.code, why.message});
    };
    if (why.code == errc::needs_approval && !key.own.value.empty()) // the operator approves pieces, not contents
      WEIR_AWAIT_CHECK(commit(show_on_piece));
    WEIR_AWAIT_CHECK(show_problem(key, why));
  }
  co_return nothing{};
}

/// Releases the plan's share of the budgets, its place in the payer's line and its claim on providers.
void deal_maker::release_turn(const target_plan& p) {
  const auto& key = p.key;
  reserved.erase(key);
  payers.leave(key);
  trials.release(key);
  if (!key.own.value.empty())
    env().directory->notify(end_car_plan{key, p.admission.is_queued, p.stays_queued});
}

/// Schedules a retry, and shows the error on the piece or the content. The restart of another actor is not shown.
void deal_maker::postpone(const promise_key& key, const error& e) {
  if (*env().stopping)
    return;
  spdlog::warn("piece {}: deal making is postponed: {}", key.piece.text(), to_string(e));
  report_outcome(item_of(key), is_ordinary_delay(key, e.code) ? status{} : status{e});
  waiting[key] = current_epoch() + retry_soon;
  if (e.code == errc::shutting_down || (e.code == errc::cancelled && waiting_replicas.contains(key)))
    return;
  auto why = e;
  if (why.message.empty())
    why.message = to_string(e.code);
  run_detached(item_of(key), show_problem(key, why));
}

/// Does nothing if the target was removed, or the approval given, meanwhile.
task<nothing> deal_maker::show_problem(const promise_key& key, const error& why) {
  return commit([key, why](const records::reader& state) -> result<transaction_builder> {
    WEIR_TRY(const auto p, state.find<piece>(key.piece));
    if (!p || (why.code == errc::needs_approval && !p->value.awaits_approval))
      return transaction_builder{};
    if (key.own.value.empty())
      return show_piece_problem(state, key.piece, {why.code, why.message});
    WEIR_TRY(const auto c, state.find<content>(key.own));
    if (!c)
      return transaction_builder{};
    return show_content_problem(state, key.own, why);
  });
}

std::shared_ptr<service> make_deal_maker(deal_maker_parts parts, deal_policy policy, bool checks_copies) {
  if (!checks_copies)
    policy.trial_deals = 0;
  return std::make_shared<deal_maker>(std::move(parts), policy);
}

} // namespace weir
