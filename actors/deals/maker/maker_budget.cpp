// How the deal maker keeps to the node's budget and to those of users.
#include "actors/deals/maker/maker_state.hpp"
#include "actors/holdings/quota.hpp"
#include "actors/model/budgets/budget.hpp"
#include "actors/model/budgets/owner_budget_problem.hpp"
#include "actors/model/budgets/user_budgets.hpp"
#include "actors/model/catalog/part_chain.hpp"
#include "messages/support/log.hpp"

#include <algorithm>

namespace weir {

namespace {

constexpr std::chrono::minutes split_timeout{24 * 60};
/// A spending quota never refills, so it keeps free only the renewals that are this near.
constexpr epoch_delta quota_horizon = 90 * epochs_per_day;

using budget_kind = budgets::budget_scope::kind;

/// The name of the node's own sum among those of users.
const owner_id node_account{};

/// Drops the least preferred intents, so that `count` are left. Returns their price.
token_amount keep_first_intents(target_plan& p, std::size_t count, const char* whose) {
  token_amount dropped;
  for (; p.intents.size() > count; p.intents.pop_back(), p.answer.chosen.pop_back()) {
    dropped = dropped + funds_of(p.intents.back());
    p.answer.rejections.push_back({p.answer.chosen.back().id,
                                   errc::over_budget,
                                   std::string{"A deal with this provider would exceed "} + whose + " budget.",
                                   {},
                                   {}});
  }
  return dropped;
}

token_amount price_of_intents(const target_plan& p) {
  token_amount sum;
  for (const auto& intent : p.intents)
    sum = sum + funds_of(intent);
  return sum;
}

/// The first deals of a piece count as renewals if it takes over from a piece whose deals end.
status count_continued_copies(const records::reader& state, target_plan& p) {
  if (p.upkeep == 0) {
    WEIR_TRY(const bool continues, budgets::continues_old_piece(state, p.key.piece));
    p.upkeep = continues ? p.plan.wanted : 0;
  }
  return {};
}

} // namespace

token_amount deal_maker::reserved_for(const owner_id& account) const {
  token_amount sum;
  for (const auto& [key, amounts] : reserved)
    if (const auto found = amounts.find(account); found != amounts.end())
      sum = sum + found->second;
  return sum;
}

/// A plan that only adds copies must also leave the later renewals of its own piece in the wallet.
result<token_amount> deal_maker::kept_free(const target_plan& p, const budgets::budget_scope& scope) {
  const bool counts_own = scope.limits == budget_kind::wallet && p.upkeep == 0;
  return upkeep.kept_free(*newest(), policy, current_epoch(), scope, counts_own ? promise_key{} : p.key);
}

void deal_maker::note_obstacle(const target_plan& p, budgets::upkeep_reserve::obstacle why) {
  if (budgets::upkeep_deals(p.plan, deals_for(p.key.own, p.present)) > 0)
    upkeep.set_obstacle(p.key, why);
  else
    upkeep.clear_obstacle(p.key);
}

status deal_maker::keep_to_node_budget(target_plan& p) {
  if (policy.budget.period == 0)
    return {};
  const auto state = newest();
  const auto now = current_epoch();
  token_amount for_upkeep;
  if (p.upkeep < p.intents.size()) {
    WEIR_TRY(for_upkeep, kept_free(p, {budget_kind::window, {}, policy.budget.period}));
  }
  const auto pending = reserved_for(node_account);
  WEIR_TRY(auto spent, totals.get(node_account.value, policy.budget.limit - pending - for_upkeep - price_of_intents(p),
                                  now, [&] { return budget_spent(*state, policy.budget, now); }));
  spent = spent + pending;
  for (std::size_t i = 0; i < p.intents.size(); ++i) {
    const auto price = funds_of(p.intents[i]);
    const auto others = i < p.upkeep ? token_amount{} : for_upkeep;
    if (!price.zero() && spent + others + price > policy.budget.limit) {
      const auto needed = keep_first_intents(p, i, "the node's");
      p.over_budget = budget_exceeded(policy.budget, spent, needed, others);
      WEIR_TRY(const bool is_catalog, recovery::holds_only_a_marker(*state, p.what));
      if (i < p.upkeep || (is_catalog && needed <= policy.budget.limit))
        upkeep.set_refused(p.key, node_account, needed);
      break;
    }
    spent = spent + price;
  }
  if (p.upkeep > p.intents.size())
    upkeep.invalidate();
  return {};
}

/// Sets `p.charges`. Returns the owners who must be set apart so that the others of the piece get their deals.
result<budgets::owner_set> deal_maker::keep_to_user_budgets(target_plan& p) {
  const auto state = newest();
  const auto now = current_epoch();
  p.charges.clear();
  WEIR_TRY(const auto limits, budgets::all_user_budgets(*state));
  if (limits.empty() || p.intents.empty())
    return budgets::owner_set{};
  WEIR_TRY(const auto shares,
           budgets::piece_shares::load(*state, p.key.piece, p.key.own, p.what.state == piece_state::built));
  const auto payers = shares.divide(price_of_intents(p), 1);
  budgets::owner_amounts spent, for_upkeep;
  for (const auto& [owner, share] : payers) {
    const auto limit = limits.find(owner);
    if (limit == limits.end())
      continue;
    if (p.upkeep < p.intents.size()) {
      WEIR_TRY(for_upkeep[owner], kept_free(p, {budget_kind::window, owner.value, limit->second.period}));
    }
    const auto pending = reserved_for(owner);
    WEIR_TRY(const auto sum,
             totals.get(owner.value, limit->second.limit - pending - for_upkeep[owner] - price_of_intents(p), now,
                        [&] { return budgets::user_spent(*state, limit->second, now); }));
    spent[owner] = sum + pending;
  }
  for (std::uint32_t i = 0; i < p.intents.size(); ++i) {
    const auto others = [&](const owner_id& owner) { return i < p.upkeep ? token_amount{} : for_upkeep[owner]; };
    const auto over_budget = [&](const budgets::owner_amounts& charges) {
      budgets::owner_set found;
      for (const auto& [owner, amount] : charges)
        if (spent.contains(owner) && !amount.zero() && spent[owner] + others(owner) + amount > limits.at(owner).limit)
          found.insert(owner);
      return found;
    };
    const auto& intent = p.intents[i];
    const auto copy = p.plan.lasting + i + 1;
    auto exhausted = over_budget(shares.divide(funds_of(intent), copy));
    const auto charges = shares.divide(funds_of(intent), copy, exhausted);
    if (auto blocking = over_budget(charges); !blocking.empty()) {
      exhausted.insert(blocking.begin(), blocking.end());
      const bool shared = shares.is_needed_by_others(exhausted, copy);
      const bool is_repair = i < p.upkeep && p.plan.lasting > 0 && p.plan.renew.empty();
      if (shared && !is_repair && !p.split_tried) // a repair is cheaper than all copies of a new piece
        return exhausted;
      if (!shared || i >= p.upkeep) { // the copies of other owners are kept up in any case
        const auto needed = keep_first_intents(p, i, "a user's");
        const auto& owner = *blocking.begin();
        // The problem of a piece is shown to every owner who has its data, also to one who adds it later.
        p.over_budget =
            !p.key.own.value.empty()
                ? budgets::user_budget_exceeded(limits.at(owner), spent[owner], needed, others(owner))
                : fail(errc::over_budget,
                       std::string{budgets::shared_budget_words}
                           + " is spent, or is kept free for "
                             "repairs and renewals. `weir user show me` shows yours, and the operator can raise "
                             "it with `weir user set NAME --budget`.");
        if (i < p.upkeep) {
          upkeep.set_obstacle(p.key, budgets::upkeep_reserve::obstacle::own_limit);
          upkeep.set_refused(p.key, owner, needed);
        }
        break;
      }
    }
    for (const auto& [owner, amount] : charges)
      if (spent.contains(owner) && !amount.zero()) {
        spent[owner] = spent[owner] + amount;
        p.charges.push_back({owner, intent.created_at, intent.uuid, amount});
      }
  }
  return budgets::owner_set{};
}

/// Renewals are always allowed, because they replace deals. New copies leave room for the repairs of other CARs.
status deal_maker::keep_to_deal_limit(target_plan& p) {
  if (p.admission.max_deals == 0)
    return {};
  const token_amount limit{p.admission.max_deals};
  const auto repairs = [&]() -> result<token_amount> {
    if (p.upkeep >= p.plan.wanted)
      return token_amount{};
    return kept_free(p, {budgets::budget_scope::kind::live_deals, p.terms.round, 0});
  };
  const auto count = [&]() -> result<token_amount> {
    upkeep.invalidate(); // this may find a lost copy before its event arrives
    WEIR_TRY(const auto deals, datasets::count_live_deals(*newest(), p.replicated->value));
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
  if (allowed > 0) {
    p.plan.wanted = allowed;
    return {};
  }
  p.admission = {.blocked = fail(errc::precondition, "The replication has reached its limit of " + limit.decimal()
                                                         + " deals. Raise it with `weir rep update --max-deals`.")};
  return {};
}

/// The quota of an FFS instance covers all deals of a plan, or none.
status deal_maker::keep_to_spending_quota(const target_plan& p, const token_amount& funds) {
  const auto state = newest();
  const auto check = [&](const token_amount& amount) {
    transaction_builder unused;
    return quotas::take_spend(*state, p.key.own, amount, unused);
  };
  WEIR_CHECK(check(funds));
  if (p.upkeep > 0 || p.key.own.value.empty() || funds.zero())
    return {};
  WEIR_TRY(const auto c, state->find<content>(p.key.own));
  const auto id = c ? ffs::instance_of(c->value.owner) : instance_id{};
  if (id.value.empty())
    return {};
  WEIR_TRY(const auto tenant, state->find<ffs::instance>(id));
  if (!tenant || tenant->value.limits.spend.zero())
    return {};
  WEIR_TRY(const auto for_upkeep, kept_free(p, {budget_kind::lifetime, c->value.owner.value, quota_horizon}));
  if (for_upkeep.zero() || check(funds + for_upkeep))
    return {};
  return fail(errc::insufficient_funds,
              "The missing deals cost " + funds.fil() + ", which the instance's spending quota of "
                  + tenant->value.limits.spend.fil() + " does not cover." + upkeep_text(for_upkeep)
                  + " The operator can raise it with `weir ffs limit`.");
}

/// Drops the intents that a budget does not cover, and reserves the price of the others.
task<deal_maker::early_outcome> deal_maker::keep_to_budgets(target_plan& p) {
  for (;;) { // at most twice, because a plan tries only one split
    upkeep.clear_obstacle(p.key);
    p.upkeep = budgets::upkeep_deals(p.plan, deals_for(p.key.own, p.present));
    WEIR_CO_CHECK(count_continued_copies(*newest(), p));
    WEIR_CO_CHECK(keep_to_node_budget(p));
    WEIR_CO_TRY(const auto exhausted, keep_to_user_budgets(p));
    if (exhausted.empty())
      break;
    WEIR_AWAIT(const bool has_moved, split_piece(p, exhausted));
    if (has_moved)
      co_return early_outcome{plan_again(p)}; // contents may have stayed
  }
  if (p.intents.empty())
    co_return early_outcome{plan_outcome::wait(p.over_budget)};
  reserve_budgets(p);
  co_return early_outcome{};
}

void deal_maker::trim_plan(target_plan& p, std::size_t count) {
  p.intents.resize(count);
  p.answer.chosen.resize(count);
  std::erase_if(p.charges, [&p](const budgets::deal_charge& charge) {
    return std::ranges::find(p.intents, charge.deal, &deal::uuid) == p.intents.end();
  });
  reserve_budgets(p);
}

void deal_maker::reserve_budgets(const target_plan& p) {
  budgets::owner_amounts amounts;
  amounts[node_account] = price_of_intents(p);
  for (const auto& charge : p.charges)
    amounts[charge.owner] = amounts[charge.owner] + charge.amount;
  reserved[p.key] = std::move(amounts);
}

/// Returns whether contents have moved to other pieces.
task<bool> deal_maker::split_piece(target_plan& p, const budgets::owner_set& exhausted) {
  std::set<std::string> names;
  for (const auto& owner : exhausted)
    names.insert(owner.value);
  p.split_tried = true;
  WEIR_AWAIT_RESULT(const auto moved, ask(split_timeout, splitter, atom::start_v, p.key.piece, std::move(names)));
  if (!moved)
    spdlog::warn("piece {} cannot be split by owners: {}", p.key.piece.text(), to_string(moved.error()));
  co_return moved.value_or(false);
}

/// Moves the plan's reservation into the running totals, whether or not its commit is known to have succeeded.
void deal_maker::count_spending(const target_plan& p) {
  if (const auto amounts = reserved.extract(p.key))
    for (const auto& [account, amount] : amounts.mapped())
      totals.add(account.value, amount);
  if (p.replicated)
    totals.add(p.terms.round, token_amount{p.intents.size()});
  if (p.upkeep > 0)
    upkeep.invalidate();
}

void deal_maker::note_budget_event(const event& e) {
  if (e.kind == event_kind::deal_activated)
    return;
  if (e.kind == event_kind::deal_published) {
    const auto published = newest()->get<deal>(deal_uuid{e.subject});
    const auto ended = [](const moment& m) { return !is_good(static_cast<deal_state>(m.state)); };
    if (!published || std::ranges::any_of(published->value.life, ended)) // it was given up, and counts again
      totals.clear();
    return;
  }
  if (e.kind == event_kind::user_changed) {
    totals.clear();
    return mark_waiting(false);
  }
  totals.mark_inexact();
  if (e.kind != event_kind::deal_rejected)
    upkeep.invalidate();
}

} // namespace weir
