#pragma once
// The service that sends the runs of backups to warm storage, and records which runs are altered or have become safe.
// It runs on the leader.
//
// in:  the events of runs, entries, buckets and copies; `send_runs_request`
// out: collection.changed when a later run is safe; requests to close a bucket and to write a part of the catalog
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
  using response = nothing;
  owner_id owner; ///< empty for all owners
};

std::shared_ptr<service> make_run_service();

} // namespace weir::recovery
