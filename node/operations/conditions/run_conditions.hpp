#pragma once
// The conditions of jobs, of the syncs of collections and of replications. It reads no entry and no CAR.
#include "node/operations/conditions/condition.hpp"

namespace weir::api {

/// A folder job that keeps failing has one condition, which also names its collection. A job that the operator has
/// given to a user has the operator as its owner.
result<std::vector<condition>> find_failing_runs(const records::reader& state, unix_ms now);

/// Their data can want copies before it has any content, such as behind a preparation that has failed.
result<std::vector<condition>> find_blocked_replications(const records::reader& state);

/// A deletion usually waits some days for the deals of the writes before it, so it is listed only after `max_delay`.
result<std::vector<condition>> find_held_deletions(const records::reader& state, unix_ms now, epoch head);

} // namespace weir::api
