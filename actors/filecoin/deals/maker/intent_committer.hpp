#pragma once
// The last step of a plan, for market deals and warm copies: commits its intents, and has them delivered.
#include "actors/filecoin/deals/maker/plan_budgets.hpp"
#include "actors/filecoin/deals/maker/provider_chooser.hpp"

namespace weir {

class intent_committer {
public:
  intent_committer(const service& frame, plan_scheduler& scheduler, provider_chooser& providers, plan_budgets& budgets)
      : service_{frame}, scheduler_{scheduler}, providers_{providers}, budgets_{budgets} {}

  /// Commits the intents, and only then delivers them. `why` says why they are fewer than wanted.
  task<plan_outcome> commit_plan(target_plan& p, error why);
  /// Hands a committed intent to the transfer queue. The warm services deliver their own.
  void begin_delivery(const deal& x, bool may_have_arrived);

private:
  const service& service_;
  plan_scheduler& scheduler_;
  provider_chooser& providers_;
  plan_budgets& budgets_;
};

} // namespace weir
