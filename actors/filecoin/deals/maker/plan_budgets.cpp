#include "actors/filecoin/deals/maker/plan_budgets.hpp"

#include "actors/model/budgets/budget.hpp"
#include "actors/model/budgets/budget_usage.hpp"
#include "actors/model/budgets/first_budget.hpp"
#include "actors/model/budgets/owner_budget_problem.hpp"
#include "actors/model/budgets/user_budgets.hpp"
#include "actors/model/catalog/part_chain.hpp"
#include "actors/store/holdings/quota.hpp"

#include <algorithm>

namespace weir {

namespace {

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

/// The first deals of a piece count as renewals if it takes over from a piece whose deals end.
status count_continued_copies(const records::reader& state, target_plan& p) {
  if (p.upkeep == 0) {
    WEIR_TRY(const bool continues, budgets::continues_old_piece(state, p.key.piece));
    p.upkeep = continues ? p.plan.wanted : 0;
  }
  return {};
}

} // namespace

result<budgets::owner_set> plan_budgets::keep_to_budgets(target_plan& p) {
  upkeep_.clear_obstacle(p.key);
  p.upkeep = p.count_upkeep();
  WEIR_CHECK(count_continued_copies(*service_.newest(), p));
  WEIR_CHECK(keep_to_node_budget(p));
  return keep_to_user_budgets(p);
}

result<problem> plan_budgets::find_missing_budget(const target_plan& p) const {
  if (!requires_budget_ || p.upkeep > 0 || p.count_upkeep() > 0)
    return problem{};
  if (p.terms.warm)
    return budgets::find_missing_rent_budget(*service_.newest());
  return policy_.budget.period != 0 || p.price().zero() ? problem{}
                                                        : budgets::find_missing_market_budget(*service_.newest());
}

status plan_budgets::keep_to_node_budget(target_plan& p) {
  WEIR_TRY(const auto missing, find_missing_budget(p));
  if (missing.any()) {
    keep_first_intents(p, 0, "the node's");
    p.over_budget = fail(missing.code, missing.message);
  }
  if (policy_.budget.period == 0)
    return {};
  const auto state = service_.newest();
  const auto now = service_.current_epoch();
  token_amount for_upkeep;
  if (p.upkeep < p.intents.size()) {
    WEIR_TRY(for_upkeep, kept_free(p, {budget_kind::window, {}, policy_.budget.period}));
  }
  waiting_repairs_.erase(p.key);
  const auto for_repairs = needed_by_earlier_repairs(p);
  const auto pending = reserved_for(node_account);
  WEIR_TRY(auto spent, totals_.get(node_account.value,
                                   policy_.budget.limit - pending - std::max(for_upkeep, for_repairs) - p.price(), now,
                                   [&] { return budget_spent(*state, policy_.budget, now); }));
  spent = spent + pending;
  for (std::size_t i = 0; i < p.intents.size(); ++i) {
    const auto price = funds_of(p.intents[i]);
    const auto others = i < p.upkeep ? for_repairs : for_upkeep;
    if (!price.zero() && spent + others + price > policy_.budget.limit) {
      if (i < p.upkeep && p.plan.renew.empty() && price <= policy_.budget.limit)
        waiting_repairs_[p.key] = {rank_of(p), price};
      const auto needed = keep_first_intents(p, i, "the node's");
      p.over_budget = budget_exceeded(policy_.budget, spent, needed, others);
      WEIR_TRY(const bool is_catalog, recovery::holds_only_a_marker(*state, p.what));
      if (i < p.upkeep || (is_catalog && needed <= policy_.budget.limit))
        upkeep_.set_refused(p.key, node_account, needed);
      break;
    }
    spent = spent + price;
  }
  if (p.upkeep > p.intents.size())
    upkeep_.invalidate();
  return {};
}

result<budgets::owner_set> plan_budgets::keep_to_user_budgets(target_plan& p) {
  const auto state = service_.newest();
  const auto now = service_.current_epoch();
  p.charges.clear();
  WEIR_TRY(const auto limits, budgets::all_user_budgets(*state));
  if (limits.empty() || p.intents.empty())
    return budgets::owner_set{};
  WEIR_TRY(const auto shares,
           budgets::piece_shares::load(*state, p.key.piece, p.key.own, p.what.state == piece_state::built));
  const auto payers = shares.divide(p.price(), 1);
  budgets::owner_amounts spent, for_upkeep;
  for (const auto& [owner, share] : payers) {
    const auto limit = limits.find(owner);
    if (limit == limits.end())
      continue;
    if (p.upkeep < p.intents.size()) {
      WEIR_TRY(for_upkeep[owner], kept_free(p, {budget_kind::window, owner.value, limit->second.period}));
    }
    const auto pending = reserved_for(owner);
    WEIR_TRY(const auto sum, totals_.get(owner.value, limit->second.limit - pending - for_upkeep[owner] - p.price(),
                                         now, [&] { return budgets::user_spent(*state, limit->second, now); }));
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
          upkeep_.set_obstacle(p.key, budgets::upkeep_reserve::obstacle::own_limit);
          upkeep_.set_refused(p.key, owner, needed);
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

status plan_budgets::keep_to_deal_limit(target_plan& p) {
  if (p.admission.max_deals == 0)
    return {};
  const token_amount limit{p.admission.max_deals};
  const auto repairs = [&]() -> result<token_amount> {
    if (p.upkeep >= p.plan.wanted)
      return token_amount{};
    return kept_free(p, {budgets::budget_scope::kind::live_deals, p.terms.round, 0});
  };
  const auto count = [&]() -> result<token_amount> {
    upkeep_.invalidate(); // this may find a lost copy before its event arrives
    WEIR_TRY(const auto deals, datasets::count_live_deals(*service_.newest(), p.replicated->value));
    return token_amount{deals};
  };
  WEIR_TRY(auto for_repairs, repairs());
  WEIR_TRY(const auto live, totals_.get(p.terms.round, limit - for_repairs - token_amount{p.plan.wanted},
                                        service_.current_epoch(), count));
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

status plan_budgets::keep_to_spending_quota(const target_plan& p, const token_amount& funds) {
  const auto state = service_.newest();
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

void plan_budgets::reserve(const target_plan& p) {
  budgets::owner_amounts amounts;
  amounts[node_account] = p.price();
  for (const auto& charge : p.charges)
    amounts[charge.owner] = amounts[charge.owner] + charge.amount;
  reserved_[p.key] = std::move(amounts);
}

void plan_budgets::release(const target_plan& p) {
  reserved_.erase(p.key);
  if (p.over_budget.code == errc::none) // it is done, or waits for something else
    waiting_repairs_.erase(p.key);
}

/// Repairs take turns, so that small ones cannot keep a large one waiting. A renewal has a deadline, and waits for
/// none.
token_amount plan_budgets::needed_by_earlier_repairs(const target_plan& p) const {
  token_amount sum;
  if (p.upkeep > 0 && p.plan.renew.empty())
    for (const auto& [key, waiting] : waiting_repairs_)
      sum = waiting.first < rank_of(p) ? sum + waiting.second : sum;
  return sum;
}

token_amount plan_budgets::reserved_for(const owner_id& account) const {
  token_amount sum;
  for (const auto& [key, amounts] : reserved_)
    if (const auto found = amounts.find(account); found != amounts.end())
      sum = sum + found->second;
  return sum;
}

void plan_budgets::trim_plan(target_plan& p, std::size_t count) {
  p.intents.resize(count);
  p.answer.chosen.resize(count);
  std::erase_if(p.charges, [&p](const budgets::deal_charge& charge) {
    return std::ranges::find(p.intents, charge.deal, &deal::uuid) == p.intents.end();
  });
  reserve(p);
}

void plan_budgets::count_spending(const target_plan& p) {
  if (const auto amounts = reserved_.extract(p.key))
    for (const auto& [account, amount] : amounts.mapped())
      totals_.add(account.value, amount);
  if (p.replicated)
    totals_.add(p.terms.round, token_amount{p.intents.size()});
  if (p.upkeep > 0)
    upkeep_.invalidate();
}

result<token_amount> plan_budgets::kept_free(const target_plan& p, const budgets::budget_scope& scope) {
  const bool counts_own = scope.limits == budget_kind::wallet && p.upkeep == 0;
  return upkeep_.kept_free(*service_.newest(), policy_, service_.current_epoch(), scope,
                           counts_own ? promise_key{} : p.key);
}

result<budgets::owner_amounts> plan_budgets::rent_kept_free(const target_plan& p) {
  budgets::owner_amounts amounts{{owner_id{}, token_amount{}}};
  WEIR_CHECK(service_.newest()->each<warm::rent_budget>(
      [&amounts](const stored<warm::rent_budget>& budget) { amounts[budget.value.owner] = token_amount{}; }));
  amounts.erase(owner_id{warm::waived_budget_key});
  for (auto& entry : amounts) {
    WEIR_TRY(entry.second, kept_free(p, {budgets::budget_scope::kind::rent, entry.first.value, 0}));
  }
  return amounts;
}

void plan_budgets::note_obstacle(const target_plan& p, budgets::upkeep_reserve::obstacle why) {
  if (p.count_upkeep() > 0)
    upkeep_.set_obstacle(p.key, why);
  else
    upkeep_.clear_obstacle(p.key);
}

void plan_budgets::on_event(const event& e) {
  if (e.kind == event_kind::deal_published || e.kind == event_kind::deal_activated) {
    const auto published = service_.newest()->get<deal>(deal_uuid{e.subject});
    const auto ended = [](const moment& m) { return !is_good(static_cast<deal_state>(m.state)); };
    if (!published || std::ranges::any_of(published->value.life, ended)) // it was given up, and counts again
      totals_.clear();
    return;
  }
  if (e.kind == event_kind::user_changed) {
    totals_.clear();
    return;
  }
  totals_.mark_inexact();
  if (e.kind != event_kind::deal_rejected) // the reserve itself notices a rejected repair
    upkeep_.invalidate();
}

} // namespace weir
