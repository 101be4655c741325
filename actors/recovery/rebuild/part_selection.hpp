#pragma once
// Chooses the parts of the catalog to apply, by what the parts themselves say. Pure functions.
#include "actors/model/catalog/part_format.hpp"

namespace weir::recovery {

struct found_part {
  cid piece;
  catalog_part part;
  bool has_current_key = true; ///< a replaced seed may be in other hands, so its parts only fill gaps
  deal_id first_deal{};        ///< tells the original from a later copy of the same piece
  std::vector<fork_point> forks{};
};

struct replay_plan {
  std::vector<cid> pieces;           ///< in the order in which their parts are applied
  std::vector<earlier_part> missing; ///< needed and unreadable
};

/// `earlier` is from the header of `newest`. For a missing part, the plan uses the other parts that came before.
replay_plan plan_replay(std::span<const found_part> parts, const found_part& newest,
                        const std::vector<earlier_part>& earlier);

} // namespace weir::recovery
