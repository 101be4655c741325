#pragma once
// Asks the selector for the providers of a plan. It applies the limit on the deals of new providers, and shortens the
// bans that would make a renewal late.
#include "actors/filecoin/deals/maker/plan_scheduler.hpp"
#include "actors/filecoin/deals/maker/provider_trials.hpp"
#include "actors/model/providers/select.hpp"

namespace weir {

class provider_chooser {
public:
  provider_chooser(service& frame, const deal_policy& policy, selection_limits limits, plan_scheduler& scheduler)
      : service_{frame}, policy_{policy}, limits_{limits}, scheduler_{scheduler}, trials_{policy.trial_deals} {}

  /// Offline deals have no trial limit, because their data is shipped by hand. Nor has a plan that needs an approval,
  /// because the approval names the price of all copies.
  selection_request selection_for(const target_plan& p) const;
  /// Sets `p.answer`, and counts the chosen providers against their limits until `release`. The selection is repeated
  /// if a provider has reached or left its limit while the selector was asked.
  task<nothing> select_for(target_plan& p);
  void release(const promise_key& key) { trials_.release(key); }
  /// Warns once for each provider.
  void warn_of_missing_retrieval(const target_plan& p);

  /// Counts a deal that the service finds at its start.
  void load_trial(const deal& x) { trials_.note(x); }
  /// Counts a deal that has changed. If its provider has left its limit, marks the targets that wait for that.
  void note_trial(const deal_uuid& id);
  void cancel_trial_wait(const promise_key& key) { awaiting_trials_.erase(key); }
  static error trial_wait_reason();

  /// Returns an eighth of the time that is left, so that a provider that is back gets several attempts. The plan must
  /// have a deal to renew.
  epoch_delta max_ban_for_renewal(const target_plan& p) const;
  task<nothing> shorten_bans(const target_plan& p);

private:
  void end_trial_waits();

  service& service_;
  const deal_policy& policy_;
  selection_limits limits_;
  plan_scheduler& scheduler_;
  provider_trials trials_;
  std::set<promise_key> awaiting_trials_; ///< planned again when a provider leaves its limit
  std::set<address> warned_providers_;    ///< that get deals without offering retrieval
};

} // namespace weir
