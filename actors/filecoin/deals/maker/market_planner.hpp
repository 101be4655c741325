#pragma once
// Plans market deals: chooses providers, drafts an intent for each, and keeps those that the budgets, the link and the
// funds allow.
#include "actors/filecoin/deals/maker/deal_maker.hpp"
#include "actors/filecoin/deals/maker/intent_committer.hpp"
#include "actors/filecoin/deals/maker/piece_reshaper.hpp"
#include "actors/filecoin/deals/maker/plan_funding.hpp"
#include "actors/filecoin/deals/maker/transfer_turns.hpp"

namespace weir {

class market_planner {
public:
  market_planner(const service& frame, const deal_policy& policy, const deal_maker_parts& parts,
                 plan_scheduler& scheduler, piece_reshaper& reshaper, provider_chooser& providers,
                 plan_budgets& budgets, transfer_turns& turns, plan_funding& funding, intent_committer& committer)
      : service_{frame}, policy_{policy}, parts_{parts}, scheduler_{scheduler}, reshaper_{reshaper},
        providers_{providers}, budgets_{budgets}, turns_{turns}, funding_{funding}, committer_{committer} {}

  /// The plan must want deals, and have its payer's turn.
  task<plan_outcome> plan(target_plan& p);

private:
  task<plan_outcome> await_approval(const target_plan& p);
  void draft_intents(target_plan& p, const collateral_bounds& collateral) const;
  task<early_outcome> keep_to_budgets(target_plan& p);
  task<bool> keep_to_link(target_plan& p);

  const service& service_;
  const deal_policy& policy_;
  const deal_maker_parts& parts_;
  plan_scheduler& scheduler_;
  piece_reshaper& reshaper_;
  provider_chooser& providers_;
  plan_budgets& budgets_;
  transfer_turns& turns_;
  plan_funding& funding_;
  intent_committer& committer_;
};

} // namespace weir
