#pragma once
// The targets whose fetch was refused because the rest of the disk's room is kept for upkeep that can be paid.
//
// They take turns, the most urgent first. In its turn a target is planned without making deals. If its budgets and its
// funds allow them, its piece is fetched as paid, and the turn lasts until its deals are made. So no two targets count
// on the same money.
#include "actors/filecoin/deals/maker/plan_scheduler.hpp"

namespace weir {

class paid_restores {
public:
  paid_restores(const service& frame, plan_scheduler& scheduler) : service_{frame}, scheduler_{scheduler} {}

  /// Puts the target in line, and marks it.
  void add(const promise_key& key);
  /// Call it at the start of each pass. The pass must end at once for `payment_check::queued`.
  payment_check stage_of(const target_plan& p);
  /// Notes that the target's deals can be paid, and marks it.
  void confirm(const promise_key& key);
  /// Passes the turn on, if this target has it.
  void end_turn(const promise_key& key);
  /// Ends a turn that has lasted long, as when its piece waits for room on one member of a cluster.
  void on_tick(epoch head);

private:
  struct turn {
    promise_key key;
    epoch since = no_epoch;
    payment_check stage = payment_check::due;
  };
  void begin_next_turn();

  const service& service_;
  plan_scheduler& scheduler_;
  std::map<promise_key, deal_urgency> line_;
  std::optional<turn> turn_;
};

} // namespace weir
