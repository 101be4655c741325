#pragma once
// Several pushes in one transaction (internal to actors/ffs).
#include "actors/ffs/jobs/jobs.hpp"

namespace weir::ffs {

/// What `enqueue_job` makes, behind what `t` has of other CIDs of the instance. Of what fails nothing is there.
status add_enqueued(const records::reader& state, const records::record_store& local, const enqueue& wish,
                    const job_place& to, job_moment at, transaction_builder& t, enqueued& out);

} // namespace weir::ffs
