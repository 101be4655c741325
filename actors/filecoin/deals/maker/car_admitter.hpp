#pragma once
// Applies a replication to the plan of one of its CARs. The replication queue admits, pads and stages the CAR.
#include "actors/filecoin/deals/maker/plan_budgets.hpp"
#include "actors/filecoin/deals/maker/provider_chooser.hpp"
#include "actors/filecoin/deals/maker/transfer_turns.hpp"

namespace weir {

class car_admitter {
public:
  car_admitter(const service& frame, const deal_policy& policy, bool approve_padding, plan_scheduler& scheduler,
               const provider_chooser& providers, plan_budgets& budgets, transfer_turns& turns)
      : service_{frame}, policy_{policy}, approve_padding_{approve_padding}, scheduler_{scheduler},
        providers_{providers}, budgets_{budgets}, turns_{turns} {}

  /// Narrows the plan to the providers that the replication may ask now. If there is none, the admission is blocked.
  /// Only the first call of a plan can have the CAR padded, or served by another member. Other plans stay unchanged.
  task<nothing> apply_replication(target_plan& p, bool is_first);
  /// Ends a plan whose admission is blocked.
  plan_outcome wait_for_room(const target_plan& p);
  /// Ends the plan if the CAR is padded first, or waits for room, for the link or for its file on a member.
  task<early_outcome> prepare_replica(target_plan& p, bool ready);
  /// Ends the plan unless the file is on its server. The CAR keeps its turn on the link meanwhile.
  task<early_outcome> stage_replica(target_plan& p);

private:
  const service& service_;
  const deal_policy& policy_;
  bool approve_padding_; ///< a piece that is mostly padding needs an approval
  plan_scheduler& scheduler_;
  const provider_chooser& providers_;
  plan_budgets& budgets_;
  transfer_turns& turns_;
};

} // namespace weir
