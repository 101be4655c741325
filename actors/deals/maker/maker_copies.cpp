// What the deal maker does in a cluster so that its deals survive this member.
#include "actors/cluster/copies/piece_copies.hpp"
#include "actors/deals/maker/maker_state.hpp"

namespace weir {

/// Returns whether the plan waits for other members to copy its piece. The queue goes on meanwhile.
bool maker_state::waits_for_copies(const plan_ptr& p) {
  const auto id = p->what.cid;
  if (p->plan.wanted == 0 || cluster::has_acknowledged_copies(d, id))
    return false;
  if (restoring.insert(id).second)
    cluster::await_piece_copies(self, d, id, [this, id, key = p->key](const status& copied) {
      restoring.erase(id);
      if (d.stopping->load())
        return;
      if (copied)
        return mark(id);
      const auto why = fail(copied.error().code,
                            "The deals wait until --ack-replicas members hold the piece. " + copied.error().message);
      const auto waiting_piece = d.look()->get<piece>(id);
      for (const auto& each : waiting_piece ? promises_of(*d.look(), waiting_piece->value) : std::vector{key})
        put_off(each, why);
    });
  planned(p->key);
  return true;
}

/// Returns whether the proposal is held back, because it would send the provider to a member that lacks the file. The
/// intent of a piece that no member has is cancelled, so that its contents can be packed again.
bool maker_state::holds_back(const delivery_ptr& x) {
  const auto& id = x->record.piece;
  if (!d.cluster || x->record.transfer_token.empty() || parts.shelf->has_file(id))
    return false;
  if (cluster::is_held_elsewhere(d, id)) {
    leave_slot();
    later(x);
  } else {
    ended(x, deal_state::failed, errc::cancelled, "No member of the cluster had the piece, so the deal was not sent.");
  }
  return true;
}

} // namespace weir
