#include "actors/filecoin/deals/maker/piece_preparer.hpp"

#include "actors/model/datasets/downloaded_cars.hpp"
#include "actors/model/datasets/piece_urls.hpp"
#include "actors/model/deals/needs.hpp"
#include "actors/model/deals/other_bytes.hpp"
#include "actors/model/deals/repair_rule.hpp"
#include "actors/model/lifecycle/repacking_rules.hpp"
#include "actors/model/verdict/repair_sources.hpp"
#include "actors/model/warm/pull_sources.hpp"
#include "actors/store/member_copies/piece_copies.hpp"

#include <algorithm>

namespace weir {

task<early_outcome> piece_preparer::prepare(target_plan& p) {
  const auto& id = p.key.piece;
  if (p.key.own.value.empty() && !p.plan.renew.empty()) { // every tick plans a piece that is due, so no timer is needed
    WEIR_CO_TRY(const auto own_policy, renewal_policy_of(*service_.newest(), id, policy_));
    if (own_policy.renew_before != policy_.renew_before)
      p.plan = plan_deals(p.what, deals_for({}, p.present), own_policy, service_.current_epoch());
  }
  const bool is_ready = p.what.local && shelf_->has_whole(p.what) && shelf_->known_good(id) == true;
  bool has_waiting_deal = false;
  for (const auto& x : p.present) {
    WEIR_CO_TRY(const bool needs_file, needs_local_file(x));
    has_waiting_deal = has_waiting_deal || needs_file;
  }
  if (p.payment == payment_check::due && has_waiting_deal)
    co_return early_outcome{plan_outcome::payable()};
  if (p.payment == payment_check::due && !is_ready && p.plan.wanted > 0 && !can_be_pulled(p)) {
    p.is_dry_run = p.split_tried = true; // a split needs the file
    co_return early_outcome{};
  }
  if (p.replicated) {
    WEIR_AWAIT(auto outcome, admitter_.prepare_replica(p, is_ready));
    if (outcome || !p.is_hosted_here() || !p.server.empty())
      co_return outcome;
  }
  WEIR_CO_TRY(const bool fetches_back,
              repair::needs_fetching_back(*service_.newest(), p.what, p.present, service_.current_epoch()));
  if (!fetches_back && can_be_pulled(p))
    co_return early_outcome{};
  if (!is_ready && p.replicated && p.plan.wanted > 0 && !p.replicated->value.single_deal) {
    WEIR_AWAIT(auto outcome, admitter_.stage_replica(p));
    co_return outcome;
  }
  if (!is_ready && (p.plan.wanted > 0 || fetches_back || has_waiting_deal)) {
    begin_restore(p);
    co_return early_outcome{p.payment == payment_check::due ? plan_outcome::wait(no_room_unless_paid())
                                                            : plan_outcome::done()};
  }
  if (p.plan.wanted == 0)
    co_return early_outcome{};
  if (!cluster::has_acknowledged_copies(service_.env(), id)) {
    if (restoring_.insert(id).second)
      service_.run_detached(id.text(), await_member_copies(p.key));
    co_return early_outcome{plan_outcome::done()};
  }
  WEIR_AWAIT(const bool has_moved, reshaper_.repack_sparse_piece(p));
  if (!has_moved)
    co_return early_outcome{};
  scheduler_.cancel_retry(p.key);
  co_return early_outcome{scheduler_.plan_again(p)}; // the contents that stay may still lack deals
}

/// Whether an offloaded piece can stay so, because its missing copies can come from a provider. Copies beyond the
/// replacements need the file, because they may first move contents to another piece.
bool piece_preparer::can_be_pulled(const target_plan& p) {
  if (p.what.local || std::ranges::none_of(p.present, awaits_bytes))
    failed_pulls_.erase(p.key.piece);
  const auto is_download = [](const deal& x) { return !x.is_warm() && awaits_bytes(x); };
  const auto replacements = p.terms.warm ? p.count_upkeep() : 0;
  return !p.what.local && !failed_pulls_.contains(p.key.piece) && p.plan.wanted <= replacements
         && std::ranges::none_of(p.present, is_download) && warm::has_final_pull_source(p.present);
}

/// Where members serve their shares, this node needs only the CARs that it has yet to send itself.
result<bool> piece_preparer::needs_local_file(const deal& x) const {
  const auto state = service_.newest();
  WEIR_TRY(const bool needs_file, datasets::needs_piece_file(*state, x));
  if (!needs_file || x.is_warm() || datasets::replication_of(x.round).empty())
    return needs_file;
  WEIR_TRY(const bool has_others, datasets::has_other_servers(service_.env().cluster.get(), *state));
  if (!has_others)
    return true;
  WEIR_TRY(const auto server, datasets::server_of(*state, x));
  return x.state <= deal_state::proposed && !x.transfer_token.empty()
         && (!server || server->id == service_.env().cluster->self);
}

void piece_preparer::review_failed_download(const deal& x) {
  const auto damaged_at = shelf_->damaged_at(x.piece);
  const bool is_excused = has_failed_by_damage(x, damaged_at);
  const bool reports_mismatch = x.state == deal_state::failed && finds_other_bytes(x.problem.message);
  if (!is_excused && (!reports_mismatch || !reviewed_.insert(x.uuid).second))
    return;
  if (damaged_at < x.created_at)
    return shelf_->note_good(x.piece, std::nullopt);
  auto forgiven = service_.commit([this, id = x.piece, damaged_at](const records::reader& newest) {
    return forgive_providers(newest, id, damaged_at, service_.current_epoch());
  });
  service_.run_detached(x.piece.text(), std::move(forgiven).map([this, id = x.piece](nothing) {
    scheduler_.mark_piece(id); // the provider can be chosen again
    return nothing{};
  }));
}

void piece_preparer::begin_restore(const target_plan& p) {
  if (p.payment != payment_check::due && restoring_.insert(p.key.piece).second)
    service_.run_detached(p.key.piece.text(), restore(p.key, p.urgency()));
}

/// Restores a file that is missing or may be damaged.
task<nothing> piece_preparer::restore(promise_key key, deal_urgency urgency) {
  WEIR_AWAIT_RESULT(const auto restored, service_.ask(stage_piece{key.piece, urgency}));
  restoring_.erase(key.piece);
  end_restore(key, to_status(restored));
  co_return nothing{};
}

void piece_preparer::end_restore(const promise_key& key, const status& outcome) {
  if (!outcome && outcome.error().value == paid_room_value)
    return paid_.add(key);
  if (!outcome)
    paid_.end_turn(key);
  if (outcome || outcome.error().code == errc::timeout) { // after a timeout it still waits for its turn
    unrestorable_since_.erase(key.piece);
    return scheduler_.mark_piece(key.piece);
  }
  scheduler_.postpone(key, outcome.error());
  if (const auto is_lost = repair::has_no_source(*service_.newest(), key.piece); !is_lost || *is_lost)
    service_.report_outcome(plan_scheduler::item_of(key), to_status(is_lost)); // a loss is no failure of this service
  // Each try can download the whole piece, so the delay grows with the time for which it has failed.
  const auto head = service_.current_epoch();
  const auto failing_for = head - unrestorable_since_.try_emplace(key.piece, head).first->second;
  scheduler_.extend_retry(key, head + std::min(failing_for / 4, epochs_per_day / 4));
}

/// Marks the piece's targets when enough members hold it. The caller has put the piece into `restoring_`.
task<nothing> piece_preparer::await_member_copies(promise_key key) {
  const auto request_copies = [this, &key] {
    const task_promise<nothing> done;
    cluster::await_piece_copies(service_.self(), service_.env(), key.piece,
                                [done](const status& s) { done(to_result(s)); });
    return done.get_task();
  };
  WEIR_AWAIT_RESULT(const auto copied, request_copies());
  restoring_.erase(key.piece);
  if (copied) {
    scheduler_.mark_piece(key.piece);
    co_return nothing{};
  }
  const auto why = fail(copied.error().code,
                        "The deals wait until --ack-replicas members hold the piece. " + copied.error().message);
  scheduler_.postpone_piece(key, why);
  co_return nothing{};
}

} // namespace weir
