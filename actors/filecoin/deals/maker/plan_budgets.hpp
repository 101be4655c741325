#pragma once
// Keeps plans within the budgets of the node and of users, the quotas of FFS instances and the deal limits of
// replications. New data leaves free what repairs and renewals will need.
#include "actors/filecoin/deals/maker/target_plan.hpp"
#include "actors/model/budgets/piece_shares.hpp"
#include "actors/model/budgets/running_totals.hpp"
#include "actors/support/service/service.hpp"

#include <map>

namespace weir {

class plan_budgets {
public:
  plan_budgets(const service& frame, const deal_policy& policy, const selection_limits& limits, bool requires_budget)
      : service_{frame}, policy_{policy}, requires_budget_{requires_budget}, upkeep_{limits} {}

  /// What keeps the plan from buying the node's first copy; see first_budget.hpp. Repairs and renewals never wait.
  result<problem> find_missing_budget(const target_plan& p) const;

  /// Drops the intents that the node's or a user's budget does not cover, and sets `p.charges`. Returns the owners who
  /// must first be set apart so that the others of the piece get their deals.
  result<budgets::owner_set> keep_to_budgets(target_plan& p);
  /// Lowers the wanted deals to the replication's limit, or blocks the admission. Renewals are always allowed, because
  /// they replace deals. New copies leave room for the repairs of other CARs.
  status keep_to_deal_limit(target_plan& p);
  /// The quota of an FFS instance covers all deals of a plan, or none.
  status keep_to_spending_quota(const target_plan& p, const token_amount& funds);

  /// Holds the price of the plan's intents against other plans, until `count_spending` or `release`.
  void reserve(const target_plan& p);
  /// Keeps the first `count` intents, and returns the price of the others to the budgets.
  void trim_plan(target_plan& p, std::size_t count);
  /// Moves the plan's reservation into the running totals, whether or not its commit is known to have succeeded.
  void count_spending(const target_plan& p);
  /// Call it when the plan's pass has ended.
  void release(const target_plan& p);

  /// Returns what the plan must leave free for repairs and renewals. A plan that only adds copies must also leave the
  /// later renewals of its own piece in the wallet.
  result<token_amount> kept_free(const target_plan& p, const budgets::budget_scope& scope);
  /// Returns the rent to leave free, for the node and for each owner with a rent budget.
  result<budgets::owner_amounts> rent_kept_free(const target_plan& p);
  /// Records why the plan's repairs or renewals cannot be made, if it has any.
  void note_obstacle(const target_plan& p, budgets::upkeep_reserve::obstacle why);
  void clear_obstacle(const promise_key& key) { upkeep_.clear_obstacle(key); }

  /// Takes the events of deals and of users, which can make the totals wrong.
  void on_event(const event& e);
  /// The next plan can come before the event of a rejection, so the totals may be too high already.
  void on_delivery_ended() { totals_.mark_inexact(); }

private:
  /// The piece with the fewest copies goes first, and then the oldest.
  using repair_rank = std::tuple<std::uint32_t, std::int64_t, promise_key>;
  static repair_rank rank_of(const target_plan& p) { return {p.plan.lasting, p.what.created_at.value, p.key}; }

  status keep_to_node_budget(target_plan& p);
  result<budgets::owner_set> keep_to_user_budgets(target_plan& p);
  token_amount needed_by_earlier_repairs(const target_plan& p) const;
  token_amount reserved_for(const owner_id& account) const;

  const service& service_;
  const deal_policy& policy_;
  bool requires_budget_;
  std::map<promise_key, budgets::owner_amounts> reserved_; ///< by the plans whose intents are not committed yet
  std::map<promise_key, std::pair<repair_rank, token_amount>>
      waiting_repairs_; ///< for the node's budget, with the price of a copy
  budgets::running_totals totals_;
  budgets::upkeep_reserve upkeep_;
};

} // namespace weir
