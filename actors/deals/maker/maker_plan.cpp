// Planning of the deal maker: from a piece to committed intents.
#include "actors/deals/maker/maker_state.hpp"
#include "actors/model/cluster/consensus_records.hpp"
#include "actors/model/datasets/piece_urls.hpp"
#include "actors/model/deals/needs.hpp"
#include "actors/model/deals/transfer_size.hpp"
#include "actors/model/providers/select.hpp"
#include "actors/model/replicas/transfer_claims.hpp"
#include "actors/model/warm/copies.hpp"
#include "storage/filecoin/provider_filter.hpp"
#include "storage/support/crash_point.hpp"

namespace weir {

namespace {

/// What a provider answered to one of these deals is told to who wanted them, and to nobody else.
void add_own_words(selection_answer& answer, const std::vector<deal>& deals) {
  for (auto& r : answer.rejections) {
    const deal* last = nullptr;
    for (auto& d : deals)
      if (d.provider == r.provider && d.problem.any() && (!last || d.created > last->created))
        last = &d;
    if (last && r.code == errc::deal_rejected)
      r.reason += " Its last deal for this data ended with: \"" + last->problem.message + "\".";
  }
}

} // namespace

task<plan_outcome> deal_maker::make_plan(target_plan& p) {
  blocked_replicas.erase(p.key);
  awaiting_trials.erase(p.key);
  if (const auto exists = load_plan(p); !exists || !*exists) {
    waiting.erase(p.key);
    waiting_replicas.erase(p.key);
    upkeep.clear_obstacle(p.key);
    WEIR_CO_CHECK(exists);
    co_return plan_outcome::done();
  }
  WEIR_AWAIT_CHECK(apply_replication(p, true));
  for (const auto& x : p.present) {
    note_renewal(x);
    doubt_file(x);
  }
  WEIR_AWAIT_CHECK(shorten_bans(p));
  WEIR_AWAIT(const auto unprepared, prepare_piece(p));
  if (unprepared)
    co_return *unprepared;
  if (p.plan.wanted == 0)
    co_return plan_outcome::satisfied();
  // A plan that waited for the end of a pause would have old start epochs, and miss the deals adopted meanwhile.
  if (const auto pause = newest()->get<cluster::payment_pause>(cluster::payment_pause::key))
    co_return plan_outcome::wait(fail(errc::precondition, "Payments are paused since the " + pause->value.reason
                                                              + ", so no deal is made until you run `weir resume`."));

  WEIR_AWAIT(p.client, payer_of(p));
  if (!payers.enter(p.client, p.key))
    co_return plan_outcome::in_line();
  // The payer's previous plan may have made deals for the same piece.
  WEIR_CO_TRY(p.present, deals_of_piece(*newest(), p.key.piece));
  WEIR_AWAIT_CHECK(apply_replication(p, false));
  if (p.admission.blocked.code != errc::none)
    co_return wait_for_room(p);
  if (p.plan.wanted == 0)
    co_return plan_outcome::satisfied();
  WEIR_AWAIT(auto outcome, p.terms.warm ? plan_warm(p) : plan_market(p));
  co_return outcome;
}

/// Returns false if the target is gone. Its intents are resumed in any case, because they may have arrived.
result<bool> deal_maker::load_plan(target_plan& p) {
  const auto state = newest();
  WEIR_TRY(p.present, deals_of_piece(*state, p.key.piece));
  const auto counting = deals_for(p.key.own, p.present);
  for (const auto& x : counting)
    if (x.state == deal_state::intended)
      begin_delivery(x, true);
  WEIR_TRY(auto found, state->find<piece>(p.key.piece));
  if (!found || found->value.state == piece_state::retired)
    return false;
  p.what = std::move(found->value);
  if (p.key.own.value.empty()) {
    p.copies = p.what.copies;
    p.terms = terms_for(p.what.providers);
    p.plan = plan_deals(p.what, counting, policy, current_epoch());
    return true;
  }
  WEIR_TRY(const auto c, state->find<content>(p.key.own));
  if (!c || !c->value.terms.own)
    return false;
  p.copies = c->value.copies;
  p.terms = c->value.terms;
  p.plan = plan_deals(c->value, counting, policy, current_epoch());
  return true;
}

task<plan_outcome> deal_maker::plan_market(target_plan& p) {
  if (queued.contains(p.key)) { // it has passed the checks below, which need not be repeated until its turn
    WEIR_AWAIT(const auto granted, request_turn(p, p.plan.wanted));
    if (granted == 0)
      co_return wait_for_link();
  }
  WEIR_AWAIT_CHECK(select_for(p));
  add_own_words(p.answer, deals_for(p.key.own, p.present));
  WEIR_AWAIT(const bool is_replaced, repack_for_providers(p));
  if (is_replaced) {
    waiting.erase(p.key);
    co_return plan_outcome::done();
  }

  if (p.answer.chosen.empty() && p.answer.deferred > 0) {
    blocked_replicas.insert(p.key); // news from the chain brings no check nearer
    co_return plan_outcome::wait(trial_wait());
  }
  if (p.answer.chosen.empty()) {
    note_obstacle(p, budgets::upkeep_reserve::obstacle::providers);
    const auto shortage = lack_of_providers(p.answer, p.plan.wanted, p.copies);
    if (p.replicated)
      co_return plan_outcome::wait(shortage);
    WEIR_AWAIT(auto outcome, commit_plan(p, shortage));
    co_return outcome;
  }
  const bool has_other_url = !p.server.empty() || (p.replicated && !p.replicated->value.own_url.empty());
  if (is_hosted_here(p) && !has_other_url && parts.piece_url(p.what.cid).empty())
    co_return plan_outcome::wait(datasets::no_public_url());
  if (p.what.awaits_approval || p.lacks_approval) {
    WEIR_AWAIT(auto outcome, await_approval(p));
    co_return outcome;
  }

  const chain::get_collateral query{p.what.padded_size, p.terms.verified};
  WEIR_AWAIT(const auto collateral, ask(request_timeout, parts.chain, query));
  draft_intents(p, collateral);
  WEIR_AWAIT(const auto uncovered, keep_to_budgets(p));
  if (uncovered)
    co_return *uncovered;
  WEIR_AWAIT(const bool is_partial, is_hosted_here(p) ? keep_to_link(p) : task<bool>{false});
  if (p.intents.empty())
    co_return wait_for_link();
  WEIR_AWAIT_CHECK(keep_to_funds(p));
  warn_of_missing_retrieval(p);
  auto shortage = is_partial ? fail(errc::none) : p.over_budget; // the end of the delivery brings the next plan
  if (!is_partial && shortage.code == errc::none && p.answer.deferred == 0 && p.answer.chosen.size() < p.plan.wanted)
    shortage = lack_of_providers(p.answer, p.plan.wanted, p.copies);
  WEIR_AWAIT(auto outcome, commit_plan(p, shortage));
  co_return outcome;
}

/// Makes one intent for each chosen provider.
void deal_maker::draft_intents(target_plan& p, const collateral_bounds& collateral) const {
  auto renew = p.plan.renew;
  for (auto& to : p.answer.chosen) {
    proposal_facts facts{deal_uuid{env().world.uuid()},
                         p.client,
                         env().world.uuid() + env().world.uuid(),
                         collateral,
                         current_epoch(),
                         now()};
    auto intent = make_intent(p.what, to, facts, policy_for(p.terms, policy), p.terms.verified);
    intent.content = p.key.own;
    intent.round = p.terms.round;
    intent.keep_unsealed = p.key.own.value.empty() || p.terms.fast_retrieval;
    if (!is_hosted_here(p))
      intent.transfer_token.clear();
    else if (const auto size = transfer_size_of(p.what); size < p.what.unpadded_size())
      intent.short_transfer = size;
    set_apart(intent, p.present);
    auto same = std::find_if(renew.begin(), renew.end(), [&](const deal& x) { return x.provider == to.id; });
    if (same == renew.end())
      same = renew.begin();
    if (same != renew.end()) {
      intent.replaces = same->uuid;
      renew.erase(same);
    }
    p.intents.push_back(std::move(intent));
  }
}

/// Commits the intents, and only then delivers them. `why` says why they are fewer than wanted.
task<plan_outcome> deal_maker::commit_plan(target_plan& p, error why) {
  selection chosen{p.what.cid, current_epoch(), p.plan.wanted, {}, p.answer.rejections};
  for (auto& to : p.answer.chosen)
    chosen.chosen.push_back(to.id);
  const auto build = [&](const records::reader& state) -> result<transaction_builder> {
    if (p.terms.warm && !p.intents.empty() && state.get<deal>(p.intents[0].uuid))
      return transaction_builder{}; // committed by an earlier try
    auto t = p.key.own.value.empty() ? intend_deals(state, p.what, chosen, p.intents, {why.code, why.message})
                                     : intend_deals(state, p.key.own, p.terms.round, chosen, p.intents, why);
    if (t && !t->empty())
      for (const auto& charge : p.charges)
        t->put(charge);
    if (!t || t->empty())
      return t;
    for (const auto& intent : p.intents)
      if (!p.server.empty())
        t->put(cluster::transfer_claim{intent.uuid, {p.server}});
    WEIR_TRY(const bool is_current, warm::claim_sets(state, p.intents, p.new_sets, *t));
    return is_current ? std::move(*t) : transaction_builder{};
  };
  WEIR_AWAIT_RESULT(const auto committed, commit(build));
  count_spending(p);
  WEIR_CO_CHECK(committed);
  crash_point("deal.intended");
  trials.release(p.key); // the intents count from here on

  for (const auto& intent : p.intents) {
    if (!newest()->get<deal>(intent.uuid)) // the target changed while the plan waited for money
      co_return plan_again(p);
    note_renewal(intent);
    note_trial(intent.uuid);
    begin_delivery(intent, false);
  }
  // A content with its own terms is retried by its job, unless a replication keeps it.
  if (why.code == errc::over_budget || (why.code != errc::none && (p.key.own.value.empty() || p.replicated))) {
    const bool was_rejected = std::ranges::count(p.answer.rejections, errc::deal_rejected, &rejection::code) > 0;
    waiting[p.key] = current_epoch() + (was_rejected ? retry_soon : retry_late);
  } else {
    waiting.erase(p.key);
  }
  co_return plan_outcome::done();
}

plan_outcome deal_maker::plan_again(const target_plan& p) {
  mark_target(p.key);
  return plan_outcome::done();
}

/// What has terms of its own is renewed by jobs, unless a replication keeps it.
void deal_maker::note_renewal(const deal& x) {
  if (!is_good(x.state) || x.is_warm() || (!x.content.value.empty() && datasets::replication_of(x.round).empty()))
    return;
  auto [from, to] = renewals.equal_range(x.end);
  const promise_key key{x.piece, x.content};
  if (std::none_of(from, to, [&](auto& known) { return known.second == key; }))
    renewals.emplace(x.end, key);
}

} // namespace weir
