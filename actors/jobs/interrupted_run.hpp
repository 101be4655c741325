#pragma once
#include "actors/model/queue/job_records.hpp"

namespace weir::queue {

/// Ends a run that a restart has interrupted while it stored stretches as cancelled, and starts the next one. Such a
/// file can take weeks, so the restarts of a laptop must neither use up the job's retries nor raise an alert.
/// Returns nothing for any other run, and after eight runs without a new stretch, because the node may be crashing.
result<std::optional<transaction_builder>> continue_stretches(const records::reader& state, const queue_job& job,
                                                              std::uint64_t number, unix_ms now);

/// Whether the collection of a folder job has changed since that revision.
result<bool> has_stored_since(const records::reader& state, const queue_job& job, revision start);

} // namespace weir::queue
