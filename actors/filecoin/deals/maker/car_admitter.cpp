#include "actors/filecoin/deals/maker/car_admitter.hpp"

#include "actors/model/contents/old_place.hpp"
#include "actors/model/datasets/downloaded_cars.hpp"
#include "actors/model/deals/needs.hpp"
#include "actors/model/pieces/piece_sizes.hpp"

#include <algorithm>

namespace weir {

namespace {

queued_car queued_car_of(const target_plan& p) {
  return {p.key, p.replicated->value.id, p.what.padded_size, p.upkeep > 0};
}

} // namespace

task<nothing> car_admitter::apply_replication(target_plan& p, bool is_first) {
  const auto id = datasets::replication_of(p.terms.round);
  if (id.empty())
    co_return nothing{};
  const auto state = service_.newest();
  WEIR_CO_TRY(p.replicated, state->find<replication>(id));
  WEIR_CO_TRY(auto c, state->get<content>(p.key.own));
  const auto own = deals_for(p.key.own, p.present);
  c.value.terms.round.clear(); // a provider that failed is asked again after its back-off
  const auto* r = p.replicated ? &p.replicated->value : nullptr;
  if (r != nullptr) // a lowered number reaches the contents later than the criteria that were changed with it
    c.value.copies = std::min(c.value.copies, r->min_replicas);
  p.plan = plan_deals(c.value, own, policy_, service_.current_epoch());
  if (r == nullptr || (r->state != replication_state::active && r->state != replication_state::completed)
      || (r->single_deal && !own.empty()))
    p.plan.wanted = 0;
  WEIR_CO_TRY(const auto places, places_of(*state, p.key.own));
  if (std::ranges::find(places.parts, p.key.piece, &placement::piece) == places.parts.end())
    p.plan.wanted = 0; // it has moved to a padded piece
  if (r == nullptr || p.plan.wanted == 0) {
    scheduler_.remove_waiting_replica(p.key);
    co_return nothing{};
  }

  scheduler_.add_waiting_replica(p.key);
  p.upkeep = budgets::upkeep_deals(p.plan, own);
  for (const auto& other : p.present)
    if (other.content != p.key.own && is_good(other.state))
      p.plan.exclude.push_back(other.provider);
  WEIR_CO_TRY(const auto limits, datasets::limits_of(*state, id));
  p.lacks_approval = approve_padding_ && !p.terms.warm && !r->single_deal && r->piece_size == 0
                     && !c.value.allow_padding && own.empty()
                     && is_mostly_padding(p.what.payload_size, p.what.padded_size) && !limits.allow_padding;
  admit_car request{queued_car_of(p), providers_.selection_for(p), p.copies,
                    p.plan.renew.empty() ? policy_.avoid_most : providers_.max_ban_for_renewal(p),
                    is_first && std::ranges::none_of(own, [](const deal& x) { return is_good(x.state); })};
  request.selection.verified = r->verified;
  request.selection.terms = c.value.terms;
  WEIR_AWAIT(p.admission, service_.ask(std::move(request)));
  WEIR_CO_CHECK(budgets_.keep_to_deal_limit(p));
  if (p.admission.blocked.code != errc::none)
    co_return nothing{};
  p.plan.wanted = std::min(p.plan.wanted, p.admission.wanted);
  std::ranges::copy(p.admission.limited, std::back_inserter(p.plan.exclude));
  p.terms.only = p.admission.only;
  if (!is_first || !p.is_hosted_here() || p.terms.warm || r->single_deal)
    p.admission.servers.clear();
  co_return nothing{};
}

plan_outcome car_admitter::wait_for_room(const target_plan& p) {
  using obstacle = budgets::upkeep_reserve::obstacle;
  const auto& admission = p.admission;
  scheduler_.block(p.key);
  if (!admission.is_queued)
    budgets_.note_obstacle(p, admission.blocked.code == errc::precondition ? obstacle::own_limit : obstacle::providers);
  return plan_outcome::wait(admission.awaits_trial ? provider_chooser::trial_wait_reason() : admission.blocked,
                            admission.retry_at);
}

task<early_outcome> car_admitter::prepare_replica(target_plan& p, bool ready) {
  if (p.admission.pad_to != 0) {
    p.admission.is_queued = false;
    WEIR_AWAIT_RESULT(const auto padded, service_.ask(pad_car{p.key, p.admission.pad_to}));
    co_return early_outcome{
        padded ? scheduler_.plan_again(p)
               : plan_outcome::wait(padded.error(), service_.current_epoch() + plan_scheduler::retry_soon)};
  }
  if (p.admission.blocked.code != errc::none)
    co_return early_outcome{wait_for_room(p)};
  if (!p.is_hosted_here() || p.plan.wanted == 0 || p.replicated->value.single_deal || p.terms.warm)
    co_return early_outcome{};
  // The CAR takes room until its copies are checked, so it is produced only when the link can take it. The restores of
  // repairs and renewals have their own queue. Among several members, the turn also decides which one serves it.
  WEIR_CO_TRY(const bool has_source, datasets::has_car_source(*service_.newest(), p.key.piece));
  bool is_produced = !ready && (p.upkeep == 0 || has_source);
  for (const auto& x : p.present) {
    WEIR_CO_TRY(const bool needs_file_now, datasets::needs_piece_file(*service_.newest(), x));
    is_produced = is_produced && !needs_file_now;
  }
  if (!is_produced && p.admission.servers.empty())
    co_return early_outcome{};
  const bool needs_file = p.admission.servers.empty() || !p.what.local;
  WEIR_AWAIT(const auto granted, turns_.request_turn(p, p.plan.wanted, needs_file));
  if (granted == 0)
    co_return early_outcome{plan_outcome::wait(transfer_turns::wait_reason())};
  if (p.server.empty())
    co_return early_outcome{};
  WEIR_AWAIT(auto outcome, stage_replica(p));
  co_return outcome;
}

task<early_outcome> car_admitter::stage_replica(target_plan& p) {
  WEIR_AWAIT_RESULT(const auto is_there, service_.ask(stage_car{queued_car_of(p), p.server, p.urgency()}));
  if (is_there.value_or(false))
    co_return early_outcome{};
  p.stays_queued = true;
  if (!is_there) {
    p.admission.blocked = is_there.error();
    p.admission.is_queued = true;
    p.admission.retry_at = service_.current_epoch()
                           + (is_there.error().code == errc::overloaded ? epochs_per_day : plan_scheduler::retry_soon);
    co_return early_outcome{wait_for_room(p)};
  }
  p.is_staging = true;
  scheduler_.block(p.key);
  // The retry is needed if the replication queue restarts.
  scheduler_.set_retry_if_none(p.key, service_.current_epoch() + plan_scheduler::retry_late);
  co_return early_outcome{plan_outcome::done()};
}

} // namespace weir
