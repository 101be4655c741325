#pragma once
// Secures the DataCap and the escrow for a plan's intents. The plans of one paying address run one at a time, from the
// selection to the commit of their intents, so that two never count on the same escrow.
#include "actors/filecoin/deals/maker/payers.hpp"
#include "actors/filecoin/deals/maker/plan_budgets.hpp"
#include "actors/filecoin/deals/maker/plan_scheduler.hpp"

namespace weir {

class plan_funding {
public:
  plan_funding(service& frame, plan_scheduler& scheduler, plan_budgets& budgets)
      : service_{frame}, scheduler_{scheduler}, budgets_{budgets} {}

  task<address> payer_of(const target_plan& p);
  /// Returns whether it is the plan's turn. If not, its target stays in the line of `p.client`.
  bool enter_line(const target_plan& p) { return payers_.enter(p.client, p.key); }
  void leave_line(const promise_key& key) { payers_.leave(key); }
  /// Marks the targets that have come to the front of their lines.
  void mark_next_in_line();

  /// Ends when the intents are funded. Repairs and renewals go on without the further copies that the funds do not
  /// cover.
  task<nothing> keep_to_funds(target_plan& p);

private:
  task<nothing> fund_intents(const target_plan& p);
  task<nothing> explain_slow_deposit(promise_key key, std::weak_ptr<const address> waiting_payer);

  service& service_;
  plan_scheduler& scheduler_;
  plan_budgets& budgets_;
  payer_lines<promise_key> payers_;
};

} // namespace weir
