#pragma once
// Plans warm copies. The services in actors/filecoin/warm choose their providers, deliver them and follow them.
#include "actors/filecoin/deals/maker/intent_committer.hpp"
#include "actors/filecoin/deals/maker/piece_preparer.hpp"
#include "actors/model/warm/requests.hpp"

namespace weir {

class warm_planner {
public:
  warm_planner(const service& frame, plan_scheduler& scheduler, piece_reshaper& reshaper, plan_budgets& budgets,
               piece_preparer& preparer, intent_committer& committer)
      : service_{frame}, scheduler_{scheduler}, reshaper_{reshaper}, budgets_{budgets}, preparer_{preparer},
        committer_{committer} {}

  /// The plan must want copies, and have its payer's turn.
  task<plan_outcome> plan(target_plan& p);

private:
  task<early_outcome> shrink_for_link(target_plan& p);
  task<warm::copy_plan> request_copies(target_plan& p);

  const service& service_;
  plan_scheduler& scheduler_;
  piece_reshaper& reshaper_;
  plan_budgets& budgets_;
  piece_preparer& preparer_;
  intent_committer& committer_;
};

} // namespace weir
