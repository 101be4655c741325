#pragma once
// The service that sends the runs of backups to warm storage, records which runs are altered, and publishes two marks
// for each collection: its newest recoverable run and its newest safe one. The runs of all backups share one piece a
// day. It runs on the leader.
//
// in:  the events of runs, entries, buckets and copies; passed checks; the requests below
// out: collection.changed when a mark moves; requests to close a bucket and to write a part of the catalog
// Survives a restart: `run_marks`, and in a local table the revision at which each collection was last counted.
#include "actors/support/service/service.hpp"
#include "actors/support/service/service_id.hpp"

namespace weir::service_ids {
inline constexpr service_id runs{"runs", actor_placement::leader_only};
} // namespace weir::service_ids

namespace weir::recovery {

/// Sends the newest run of each backup now, even if one was sent today.
struct send_runs_request {
  static constexpr service_id service = service_ids::runs;
  using response = bool; ///< false if a run waits, and the owner's budget has no room for a piece
  owner_id owner;        ///< who pays; empty for the operator, and the runs of all owners
};

/// Charges the owner for the fees of a bucket that she is about to close, if other owners have data in it.
struct pay_for_bucket_request {
  static constexpr service_id service = service_ids::runs;
  using response = bool; ///< false if her budget has no room
  owner_id owner;
  bucket_id bucket;
};

std::shared_ptr<service> make_run_service();

} // namespace weir::recovery
