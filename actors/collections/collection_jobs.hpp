#pragma once
// A folder job and its collection change in one transaction, so that a job never writes to another collection than the
// one that it was given.
#include "actors/model/contents/clock_reading.hpp"
#include "actors/model/queue/job_records.hpp"
#include "storage/records/groups/transaction_batch.hpp"

namespace weir::collections {

/// The folder jobs that write to the collection.
result<std::vector<queue::queue_job>> jobs_of_collection(const records::reader& state, const collection& target);

/// Gives the jobs of a collection its new name. errc::precondition for a job of the configuration.
status retarget_jobs(records::transaction_batch& batch, std::vector<queue::queue_job> jobs, const std::string& name);

/// Removes a job, and what it has begun of a file that is larger than the disk.
status remove_job_with_stretches(records::transaction_batch& batch, const queue::queue_job& job,
                                 const clock_reading& now);

/// Removes the collection's jobs. One of the configuration stays, and creates the collection again.
status remove_jobs_of(records::transaction_batch& batch, const collection& target, const clock_reading& now);

} // namespace weir::collections
