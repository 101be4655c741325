#pragma once
// Puts loose packed contents into groups, in the background: those of an older data folder, of a recovery, and those
// that were changed one by one. An item is a piece.
//
// It also merges the contents that arrived one by one and wait in an open bucket. That costs a write for each, so it
// leaves a bucket ten minutes to fill up and be packed, unless a reader asks for it.
//
// Every transaction (regrouping.hpp) is complete in itself, so a start simply examines all pieces.
#include "actors/support/service/service.hpp"

namespace weir {

namespace service_ids {
inline constexpr service_id regrouper{"regrouper", actor_placement::leader_only};
}

/// Sent by a reader that had to read many sets of open buckets. The answer does not wait for the work.
struct merge_open_buckets {
  static constexpr auto service = service_ids::regrouper;
  using response = nothing;
};

std::shared_ptr<service> make_regrouper();

} // namespace weir
