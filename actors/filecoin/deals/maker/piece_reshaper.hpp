#pragma once
// Moves the contents of a piece into other pieces before deals are made for it. Three actors do the work. Their
// failures are logged and count as "nothing has moved", so that the piece gets its deals as it is.
#include "actors/filecoin/deals/maker/deal_maker.hpp"
#include "actors/filecoin/deals/maker/piece_splitter.hpp"
#include "actors/filecoin/deals/maker/target_plan.hpp"
#include "actors/store/pieces/leftovers.hpp"
#include "actors/store/pieces/repacker.hpp"
#include "actors/support/service/service.hpp"

namespace weir {

class piece_reshaper {
public:
  piece_reshaper(service& frame, const deal_policy& policy) : service_{frame}, policy_{policy} {}

  /// Spawns the actors, which end with the service. Further calls do nothing.
  void start(const deal_maker_parts& parts);

  /// Returns whether the piece was replaced by pieces that more providers take. A piece with copies that count keeps
  /// its size: repacking would pay for those copies again.
  task<bool> repack_for_providers(const target_plan& p);
  /// Runs before a piece that has deals gets more. Returns whether contents have left it.
  task<bool> repack_sparse_piece(const target_plan& p);
  /// Sets apart the contents of owners whose budget is exhausted. Returns whether contents have moved.
  task<bool> split_by_owners(target_plan& p, const budgets::owner_set& exhausted);

private:
  service& service_;
  const deal_policy& policy_;
  leaver_actor leaver_;
  repacker_actor repacker_;
  budgets::piece_splitter_actor splitter_;
};

} // namespace weir
