// What the deal maker does differently for the CARs of a replication.
#include "actors/datasets/car_supplier.hpp"
#include "actors/deals/maker/maker_state.hpp"
#include "actors/model/contents/disk_wait.hpp"
#include "actors/model/contents/old_place.hpp"
#include "actors/model/datasets/dataset_contents.hpp"
#include "actors/model/datasets/replications.hpp"
#include "actors/model/deals/needs.hpp"
#include "actors/model/pieces/piece_sizes.hpp"
#include "actors/model/providers/select.hpp"
#include "messages/support/log.hpp"

#include <algorithm>

namespace weir {

namespace {

/// More would fill the disk with CARs for which no provider has room yet.
constexpr std::size_t max_restored_at_once = 2;
constexpr epoch_delta blocked_retry = 120;

} // namespace

/// The pool is reused while nothing is committed, because thousands of CARs can be waiting for the same providers.
status deal_maker::load_pool(const records::reader& state, const replication& r) {
  const std::tuple key{r.id, state.at(), current_epoch()};
  if (key != pool_key) {
    WEIR_TRY(pool, datasets::load_provider_pool(state, r, policy, current_epoch()));
    pool_key = key;
  }
  return {};
}

/// Narrows the plan to the providers that the replication may ask now. If there is none, sets `blocked`.
status deal_maker::apply_replication(target_plan& p) {
  const auto id = datasets::replication_of(p.terms.round);
  if (id.empty())
    return {};
  const auto state = newest();
  const auto now = current_epoch();
  WEIR_TRY(p.replicated, state->find<replication>(id));
  WEIR_TRY(auto c, state->get<content>(p.key.own));
  const auto own = deals_for(p.key.own, p.present);
  c.value.terms.round.clear(); // a provider that failed is asked again after its back-off
  const auto* r = p.replicated ? &p.replicated->value : nullptr;
  if (r != nullptr) // a lowered number reaches the contents later than the criteria that were changed with it
    c.value.copies = std::min(c.value.copies, r->min_replicas);
  p.plan = plan_deals(c.value, own, policy, now);
  if (r == nullptr || (r->state != replication_state::active && r->state != replication_state::completed)
      || (r->single_deal && !own.empty()))
    p.plan.wanted = 0;
  WEIR_TRY(const auto places, places_of(*state, p.key.own));
  if (std::ranges::find(places.parts, p.key.piece, &placement::piece) == places.parts.end())
    p.plan.wanted = 0; // it has moved to a padded piece
  if (r == nullptr || p.plan.wanted == 0)
    return {};

  p.upkeep = budgets::upkeep_deals(p.plan, own);
  for (const auto& other : p.present)
    if (other.content != p.key.own && is_good(other.state))
      p.plan.exclude.push_back(other.provider);
  WEIR_CHECK(load_pool(*state, *r));
  p.padding_allowed = pool.limits.allow_padding;
  p.lacks_approval = parts.pieces.approve_padding && !p.terms.warm && !r->single_deal && r->piece_size == 0
                     && !p.padding_allowed && !c.value.allow_padding && own.empty()
                     && is_mostly_padding(p.what.payload_size, p.what.padded_size);
  WEIR_CHECK(keep_to_deal_limit(*state, p));
  if (p.blocked.code != errc::none)
    return {};
  selection_request request{p.what.cid,  p.what.padded_size, p.plan.wanted, p.plan.exclude,
                            r->verified, c.value.terms,      p.plan.holders};
  request.named = p.named = pool.named;
  WEIR_TRY(p.pad_to, better_piece_size(*state, p, request));
  const auto trial = selection_for(p).trials;
  request.trials = {{}, trial.overdue, trial.is_upkeep};
  request.wanted = static_cast<std::uint32_t>(pool.matching.size());
  const auto regardless = choose(request, pool.matching, parts.limits, now);
  const auto max_back_off = p.plan.renew.empty() ? policy.avoid_most : max_ban_for_renewal(p);
  for (const auto& limited : pool.limited(*r, p.what.padded_size, now, max_back_off))
    p.plan.exclude.push_back(limited);
  if (const auto queues = awaiting_room.find(id); p.upkeep == 0 && queues != awaiting_room.end())
    std::ranges::copy(queues->second.awaited_by_upkeep(), std::back_inserter(p.plan.exclude));
  request.wanted = p.plan.wanted;
  request.exclude = p.plan.exclude;
  request.trials = trial;
  const auto answer = choose(request, pool.matching, parts.limits, now);
  const auto available = answer.chosen.size();

  p.full.clear();
  for (const auto& eligible : regardless.chosen)
    p.full.push_back(eligible.id);
  p.retry_at = now + (p.full.empty() ? blocked_retry : std::min<epoch_delta>(epochs_per_day, max_back_off));
  for (const auto& match : pool.matching)
    if (match.avoid_until > now)
      p.retry_at = std::min(p.retry_at, match.avoid_until);
  p.terms.only = pool.unknown;
  for (const auto& match : pool.matching)
    p.terms.only.push_back(match.id);
  if (available == 0 && pool.unknown.empty())
    p.blocked = answer.deferred > 0 ? trial_wait() : why_blocked(p, regardless);
  else if (available > 0 && pool.unknown.empty())
    p.plan.wanted =
        static_cast<std::uint32_t>(available) + answer.deferred; // the next plan reports what is still missing
  return {};
}

/// Renewals are always allowed, because they replace deals. New copies leave room for the repairs of other CARs.
status deal_maker::keep_to_deal_limit(const records::reader& state, target_plan& p) {
  if (pool.limits.max_deals == 0)
    return {};
  const token_amount limit{pool.limits.max_deals};
  const auto repairs = [&]() -> result<token_amount> {
    if (p.upkeep >= p.plan.wanted)
      return token_amount{};
    return kept_free(p, {budgets::budget_scope::kind::live_deals, p.terms.round, 0});
  };
  const auto count = [&]() -> result<token_amount> {
    upkeep.invalidate(); // this may find a lost copy before its event arrives
    WEIR_TRY(const auto deals, datasets::count_live_deals(state, p.replicated->value));
    return token_amount{deals};
  };
  WEIR_TRY(auto for_repairs, repairs());
  WEIR_TRY(const auto live,
           totals.get(p.terms.round, limit - for_repairs - token_amount{p.plan.wanted}, current_epoch(), count));
  WEIR_TRY(for_repairs, repairs());
  const auto fits = [&](std::uint32_t deals) {
    return live + token_amount{deals - p.plan.renew.size()} + (deals > p.upkeep ? for_repairs : token_amount{})
           <= limit;
  };
  auto allowed = p.plan.wanted;
  while (allowed > p.plan.renew.size() && !fits(allowed))
    --allowed;
  if (allowed > 0)
    p.plan.wanted = allowed;
  else
    p.blocked = fail(errc::precondition, "The replication has reached its limit of " + limit.decimal()
                                             + " deals. Raise it with `weir rep update --max-deals`.");
  return {};
}

/// The smallest larger piece that reaches the most providers; 0 if none reaches more, or the CAR must keep its piece.
result<std::uint64_t> deal_maker::better_piece_size(const records::reader& state, const target_plan& p,
                                                    selection_request request) const {
  const auto& r = p.replicated->value;
  const auto takes_it = [&p](const provider& match) { return match.min_piece <= p.what.padded_size; };
  const auto is_live = [&p](const deal& x) { return x.content == p.key.own && is_good(x.state); };
  if (r.single_deal || r.piece_size != 0 || !r.piece_cid.empty() || unpadded.contains(p.key)
      || std::ranges::all_of(pool.matching, takes_it) || std::ranges::any_of(p.present, is_live))
    return std::uint64_t{0};
  WEIR_TRY(const auto exported, state.find<exported_car>({r.dataset, p.what.cid}));
  if (datasets::is_hosted_elsewhere(r) && !exported) // the node cannot replace the file on that server
    return std::uint64_t{0};
  WEIR_TRY(const auto set, state.find<dataset>(r.dataset));
  const auto largest = set ? set->value.deal_size : parts.pieces.max_piece;
  std::uint64_t best = 0;
  std::size_t reached = 0;
  for (; request.padded_size <= largest && reached < request.wanted; request.padded_size *= 2)
    if (const auto found =
            operators_taking(request, pool.matching, operator_groups{pool.matching}, parts.limits, current_epoch());
        found > reached) {
      reached = found;
      best = request.padded_size;
    }
  return best > p.what.padded_size ? best : 0;
}

task<deal_maker::early_outcome> deal_maker::pad_car(const target_plan& p) {
  if (p.what.local) { // the file may be on another member; without it the padder fails
    WEIR_AWAIT_RESULT(std::ignore, supply_piece(p.what));
  }
  WEIR_AWAIT_RESULT(const auto moved,
                    ask(supply_timeout, padder, atom::start_v, p.key.piece, p.key.own.value, p.pad_to));
  if (!moved && (is_disk_wait(moved.error()) || moved.error().code == errc::disk_full))
    co_return early_outcome{plan_outcome::wait(moved.error(), current_epoch() + retry_soon)};
  if (!moved)
    spdlog::warn("piece {} cannot be padded: {}", p.key.piece.text(), to_string(moved.error()));
  if (!moved.value_or(false))
    unpadded.insert(p.key);
  co_return early_outcome{plan_again(p)};
}

plan_outcome deal_maker::wait_for_room(target_plan& p) {
  blocked_replicas.insert(p.key);
  if (!p.full.empty())
    awaiting_room[p.replicated->value.id].add(p.key, p.what.padded_size, p.full, p.upkeep > 0);
  else if (p.blocked.code == errc::precondition) // the limit on deals
    note_obstacle(p, budgets::upkeep_reserve::obstacle::own_limit);
  else
    note_obstacle(p, budgets::upkeep_reserve::obstacle::providers);
  return plan_outcome::wait(p.blocked, p.retry_at);
}

void deal_maker::wake_for_room(const std::string& replication_id) {
  auto& queues = awaiting_room[replication_id];
  if (queues.empty() || std::ranges::any_of(woken, [&](const auto& turn) { return turn.second == replication_id; }))
    return;
  const auto state = newest();
  const auto r = state->get<replication>(replication_id);
  if (!r || !load_pool(*state, r->value))
    return;
  const auto key = queues.take([&](const address& id, std::uint64_t size) {
    if (id.empty())
      return restoring.size() < max_restored_at_once;
    const auto limited = pool.limited(r->value, size, current_epoch(), policy.avoid_most);
    return std::ranges::find(limited, id) == limited.end();
  });
  if (!key)
    return;
  woken[*key] = replication_id;
  mark_target(*key);
}

void deal_maker::wake_for_room() {
  std::erase_if(awaiting_room, [](const auto& entry) { return entry.second.empty(); });
  for (const auto& [id, queues] : awaiting_room)
    wake_for_room(id);
}

void deal_maker::release_room(const promise_key& key) {
  for (auto& [id, queues] : awaiting_room)
    queues.release(key);
}

error deal_maker::why_blocked(const target_plan& p, const selection_answer& without_limits) const {
  if (!without_limits.chosen.empty())
    return fail(errc::overloaded,
                "The providers that match are at their limit of pending deals or of bytes per day, or "
                "are backed off after a rejection.");
  if (pool.matching.empty())
    return fail(errc::no_providers, "No reachable provider meets the criteria. Try them with `weir provider lookup`.");
  if (p.copies == 1
      && std::ranges::all_of(without_limits.rejections, [](auto& r) { return r.code == errc::already_exists; }))
    return fail(errc::already_exists, "Every provider that matches has a live deal for this piece.");
  return lack_of_providers(without_limits, p.plan.wanted, p.copies);
}

/// Ends the plan if the CAR is padded first, or waits for room.
task<deal_maker::early_outcome> deal_maker::prepare_replica(target_plan& p, bool ready) {
  const auto& r = p.replicated->value;
  if (p.plan.wanted > 0)
    waiting_replicas.insert(p.key);
  else
    waiting_replicas.erase(p.key);
  unpadded.erase(p.key);
  if (p.pad_to != 0) {
    WEIR_AWAIT(auto outcome, pad_car(p));
    co_return outcome;
  }
  if (p.blocked.code != errc::none)
    co_return early_outcome{wait_for_room(p)};
  if (ready || !is_hosted_here(p) || p.plan.wanted == 0 || r.single_deal)
    co_return early_outcome{};
  // The CAR takes room until its copies are checked, so it is produced only when the link can take it. The restores of
  // repairs and renewals have their own queue.
  if (!p.terms.warm && !std::ranges::any_of(p.present, awaits_bytes)
      && (p.upkeep == 0 || datasets::has_car_source(*newest(), p.key.piece))) {
    WEIR_AWAIT(const auto granted, request_turn(p, p.plan.wanted, true));
    if (granted == 0)
      co_return early_outcome{wait_for_link()};
    p.stays_queued = true;
  }
  if (restoring.size() < max_restored_at_once || restoring.contains(p.key.piece))
    co_return early_outcome{};
  p.blocked = fail(errc::overloaded, "The CAR waits while others are being generated or copied.");
  p.full = {address{}};
  co_return early_outcome{wait_for_room(p)};
}

bool deal_maker::is_hosted_here(const target_plan& p) {
  return !p.replicated || (!p.replicated->value.offline && !datasets::is_hosted_elsewhere(p.replicated->value));
}

void deal_maker::mark_replicas() {
  for (const auto& key : waiting_replicas)
    mark_target(key);
}

/// Generates a missing CAR from its source, if it has one.
task<nothing> deal_maker::supply_piece(const piece& what) {
  if (parts.supplier && !parts.shelf->has_whole(what) && datasets::has_car_source(*newest(), what.cid))
    WEIR_AWAIT_CHECK(ask(supply_timeout, parts.supplier, supply_car{what.cid, true}));
  co_return nothing{};
}

} // namespace weir
