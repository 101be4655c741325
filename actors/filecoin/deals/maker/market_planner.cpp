#include "actors/filecoin/deals/maker/market_planner.hpp"

#include "actors/model/datasets/piece_urls.hpp"
#include "actors/model/deals/needs.hpp"
#include "actors/model/deals/transfer_size.hpp"
#include "actors/model/providers/approval.hpp"

#include <algorithm>

namespace weir {

namespace {

constexpr std::chrono::seconds collateral_timeout{120};

/// Adds each provider's last answer to its rejection. `deals` are the target's own, so no other owner sees it.
void add_rejection_messages(selection_answer& answer, const std::vector<deal>& deals) {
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

task<plan_outcome> market_planner::plan(target_plan& p) {
  if (turns_.is_queued(p.key)) { // it has passed the checks below, which need not be repeated until its turn
    WEIR_AWAIT(const auto granted, turns_.request_turn(p, p.plan.wanted));
    if (granted == 0)
      co_return plan_outcome::wait(transfer_turns::wait_reason());
  }
  WEIR_AWAIT_CHECK(providers_.select_for(p));
  add_rejection_messages(p.answer, deals_for(p.key.own, p.present));
  if (p.is_dry_run && p.plan.lasting == 0 && too_large_for_all(p.answer)) // it is repacked once it is here
    co_return plan_outcome::payable();
  WEIR_AWAIT(const bool is_replaced, reshaper_.repack_for_providers(p));
  if (is_replaced) {
    scheduler_.cancel_retry(p.key);
    co_return plan_outcome::done();
  }

  if (p.answer.chosen.empty() && p.answer.deferred > 0) {
    scheduler_.block(p.key); // news from the chain brings no check nearer
    co_return plan_outcome::wait(provider_chooser::trial_wait_reason());
  }
  if (p.answer.chosen.empty()) {
    budgets_.note_obstacle(p, budgets::upkeep_reserve::obstacle::providers);
    const auto shortage = lack_of_providers(p.answer, p.plan.wanted, p.copies);
    if (p.replicated)
      co_return plan_outcome::wait(shortage);
    WEIR_AWAIT(auto outcome, committer_.commit_plan(p, shortage));
    co_return outcome;
  }
  const bool has_other_url =
      !p.server.empty() || (p.replicated && (p.is_dry_run || !p.replicated->value.own_url.empty()));
  if (p.is_hosted_here() && !has_other_url && parts_.piece_url(p.what.cid).empty())
    co_return plan_outcome::wait(datasets::no_public_url());
  if (p.what.awaits_approval || p.lacks_approval) {
    WEIR_AWAIT(auto outcome, await_approval(p));
    co_return outcome;
  }

  const chain::get_collateral query{p.what.padded_size, p.terms.verified};
  WEIR_AWAIT(const auto collateral, service_.ask(collateral_timeout, parts_.chain, query));
  draft_intents(p, collateral);
  WEIR_AWAIT(const auto uncovered, keep_to_budgets(p));
  if (uncovered)
    co_return *uncovered;
  WEIR_AWAIT(const bool is_partial, p.is_hosted_here() && !p.is_dry_run ? keep_to_link(p) : task<bool>{false});
  if (p.intents.empty())
    co_return plan_outcome::wait(transfer_turns::wait_reason());
  WEIR_AWAIT_CHECK(funding_.keep_to_funds(p));
  if (p.is_dry_run)
    co_return plan_outcome::payable();
  providers_.warn_of_missing_retrieval(p);
  auto shortage = is_partial ? fail(errc::none) : p.over_budget; // the end of the delivery brings the next plan
  if (!is_partial && shortage.code == errc::none && p.answer.deferred == 0 && p.answer.chosen.size() < p.plan.wanted)
    shortage = lack_of_providers(p.answer, p.plan.wanted, p.copies);
  WEIR_AWAIT(auto outcome, committer_.commit_plan(p, shortage));
  co_return outcome;
}

task<plan_outcome> market_planner::await_approval(const target_plan& p) {
  if (!p.what.awaits_approval) {
    WEIR_AWAIT_CHECK(service_.commit(
        [&p](const records::reader& state) { return require_approval(state, p.key.piece, p.key.own); }));
    co_return scheduler_.plan_again(p);
  }
  if (!parts_.pieces.approve_padding || p.admission.allows_padding) { // --allow-padding was given meanwhile
    WEIR_AWAIT_CHECK(service_.commit([&p](const records::reader& state) { return approve_piece(state, p.key.piece); }));
    co_return plan_outcome::done();
  }
  token_amount per_epoch;
  for (const auto& to : p.answer.chosen)
    per_epoch = per_epoch + price_per_epoch(p.terms.verified ? to.verified_price : to.price, p.what.padded_size);
  auto duration = static_cast<std::uint64_t>(policy_for(p.terms, policy_).duration);
  co_return plan_outcome::wait(approval_needed(p.what, p.answer.chosen.size(), per_epoch * token_amount{duration}));
}

/// Makes one intent for each chosen provider.
void market_planner::draft_intents(target_plan& p, const collateral_bounds& collateral) const {
  auto renew = p.plan.renew;
  for (auto& to : p.answer.chosen) {
    proposal_facts facts{deal_uuid{service_.env().world.uuid()},
                         p.client,
                         service_.env().world.uuid() + service_.env().world.uuid(),
                         collateral,
                         service_.current_epoch(),
                         service_.now()};
    auto intent = make_intent(p.what, to, facts, policy_for(p.terms, policy_), p.terms.verified);
    intent.content = p.key.own;
    intent.round = p.terms.round;
    intent.keep_unsealed = p.key.own.value.empty() || p.terms.fast_retrieval;
    if (!p.is_hosted_here())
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

/// Drops the intents that a budget does not cover, and reserves the price of the others.
task<early_outcome> market_planner::keep_to_budgets(target_plan& p) {
  for (;;) { // at most twice, because a plan tries only one split
    WEIR_CO_TRY(const auto exhausted, budgets_.keep_to_budgets(p));
    if (exhausted.empty())
      break;
    WEIR_AWAIT(const bool has_moved, reshaper_.split_by_owners(p, exhausted));
    if (has_moved)
      co_return early_outcome{scheduler_.plan_again(p)}; // contents may have stayed
  }
  if (p.intents.empty())
    co_return early_outcome{plan_outcome::wait(p.over_budget)};
  budgets_.reserve(p);
  co_return early_outcome{};
}

/// Drops the intents whose downloads cannot begin yet. Returns whether it has dropped any.
task<bool> market_planner::keep_to_link(target_plan& p) {
  WEIR_CO_CHECK(budgets_.keep_to_spending_quota(p, p.price()));
  WEIR_AWAIT(const auto granted, turns_.request_turn(p, static_cast<std::uint32_t>(p.intents.size())));
  if (granted == p.intents.size())
    co_return false;
  budgets_.trim_plan(p, granted);
  co_return true;
}

} // namespace weir
