#include "actors/collections/collection_jobs.hpp"

#include "actors/collections/entries.hpp"
#include "actors/store/content/stretches.hpp"

namespace weir::collections {

namespace {

/// In a cluster the origin ends with the member.
bool is_configured_job(const queue::queue_job& job) {
  return job.origin.starts_with("config");
}

} // namespace

result<std::vector<queue::queue_job>> jobs_of_collection(const records::reader& state, const collection& target) {
  WEIR_TRY(const auto named, find_by_name(state, target.owner, target.name)); // several can have the name
  WEIR_TRY(auto jobs, queue::list_jobs(state, target.owner));
  std::erase_if(jobs, [&](const queue::queue_job& job) {
    return !named || named->id != target.id || job.settings.kind != "folder" || job.settings.target != target.name;
  });
  return jobs;
}

status retarget_jobs(records::transaction_batch& batch, std::vector<queue::queue_job> jobs, const std::string& name) {
  for (auto& job : jobs) {
    if (is_configured_job(job))
      return fail(errc::precondition,
                  "A job of the configuration writes to this name. Remove it there, rename the collection, and declare "
                  "the job again with the new name.",
                  job.name);
    job.settings.target = name;
    WEIR_CHECK(batch.add(queue::changed_job(batch, job)));
  }
  return {};
}

status remove_job_with_stretches(records::transaction_batch& batch, const queue::queue_job& job,
                                 const clock_reading& now) {
  const auto is_own = [&job](const stretches::stretch& each) { return stretches::belongs_to(job, each); };
  WEIR_CHECK(batch.add(queue::remove_job(batch, {job.owner, job.name})));
  return batch.add(stretches::remove_unsent(batch, is_own, now));
}

status remove_jobs_of(records::transaction_batch& batch, const collection& target, const clock_reading& now) {
  WEIR_TRY(const auto jobs, jobs_of_collection(batch, target));
  for (const auto& job : jobs)
    if (!is_configured_job(job))
      WEIR_CHECK(remove_job_with_stretches(batch, job, now));
  return {};
}

} // namespace weir::collections
