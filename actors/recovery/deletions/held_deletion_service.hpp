#pragma once
// The service that ends the hold of deletions in collections once they would count in a recovery. It runs on the
// leader.
//
// in:  the events of entries, of copies and of the marks of runs; passed checks; `release_deletions_request`
// out: deletion.released for the pieces of removed contents; piece.built for a retired piece that has to be renewed
// Survives a restart: the records of the held deletions.
#include "actors/support/schema/records.hpp"
#include "actors/support/service/service.hpp"
#include "actors/support/service/service_id.hpp"

namespace weir::service_ids {
inline constexpr service_id held_deletions{"held_deletions", actor_placement::leader_only};
} // namespace weir::service_ids

namespace weir::recovery {

struct released_deletions {
  std::uint64_t deletions = 0;
  void describe(schema::builder& f) {
    f.named("ReleasedDeletions");
    f("deletions", deletions, "The number of deletions that were held.");
  }
};

/// Makes the held deletions of a collection count now.
struct release_deletions_request {
  static constexpr service_id service = service_ids::held_deletions;
  using response = released_deletions;
  std::string collection;
  void describe(schema::builder& f) { f("collection", collection, "The id or the name of the collection."); }
};

std::shared_ptr<service> make_held_deletion_service();

} // namespace weir::recovery
