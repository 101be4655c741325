#pragma once
// Takes the deal maker's turns at the transfer queue. A deal's start epoch is fixed by its intent, so the intent is
// made only when its download can begin.
#include "actors/filecoin/deals/maker/plan_scheduler.hpp"

namespace weir {

class transfer_turns {
public:
  transfer_turns(const service& frame, const deal_policy& policy, plan_scheduler& scheduler)
      : service_{frame}, policy_{policy}, scheduler_{scheduler} {}

  /// Returns how many of `count` deals may be made now. With 0 the target waits in the queue.
  task<std::uint32_t> request_turn(target_plan& p, std::uint32_t count, bool needs_file = false);
  /// Whether the target has a place or a turn in the queue.
  bool is_queued(const promise_key& key) const { return queued_.contains(key); }
  void leave_queue(const promise_key& key);
  static error wait_reason();

private:
  const service& service_;
  const deal_policy& policy_;
  plan_scheduler& scheduler_;
  std::set<promise_key> queued_;
};

} // namespace weir
