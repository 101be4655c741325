#pragma once
// The rules of the job queue, as functions that build transactions. Committing one is enough, because the queue's
// actor follows their events.
#include "actors/model/contents/clock_reading.hpp"
#include "actors/support/committer.hpp"
#include "messages/types/queue.hpp"

namespace weir::records {

template <>
struct table_of<queue::queue_job> {
  static constexpr table_id id = table_id::queue_jobs;
  using key_type = std::tuple<owner_id, std::string>;
  static key_type key(const queue::queue_job& r) { return {r.owner, r.name}; }
  static std::string encoded_key(const queue::queue_job& r) { return encode_key(key(r)); }
};

template <>
struct table_of<queue::queue_run> {
  static constexpr table_id id = table_id::queue_runs;
  using key_type = std::tuple<owner_id, std::string, std::uint64_t>;
  static key_type key(const queue::queue_run& r) { return {r.owner, r.job, ~r.number}; }
  static std::string encoded_key(const queue::queue_run& r) { return encode_key(key(r)); }
};

} // namespace weir::records

namespace weir::queue {

using job_key = std::tuple<owner_id, std::string>;

inline constexpr std::size_t max_jobs_per_owner = 100;
inline constexpr std::uint64_t kept_runs = 100;
/// Owns the built-in jobs and those of the configuration.
inline const owner_id node_owner{"local"};

/// errc::invalid_argument names the setting; errc::forbidden for a kind that only the operator may use.
status check_job(const queue_job& job);

/// The built-in jobs have no record until they are changed or run. errc::not_found.
result<queue_job> find_job(const records::reader& state, const job_key& key);
/// Of one owner or of all, with the built-in ones, ordered by owner and name.
result<std::vector<queue_job>> list_jobs(const records::reader& state, const std::optional<owner_id>& owner);
/// Newest first.
result<std::vector<queue_run>> runs_of(const records::reader& state, const job_key& key, std::size_t limit = kept_runs);
/// The job's last failed run, if it is not paused and has failed with all its retries, or four times in a row.
result<std::optional<queue_run>> lasting_failure(const records::reader& state, const queue_job& job);

/// Writes the record as it is.
result<transaction_builder> changed_job(const records::reader& state, const queue_job& job);
/// Creates the job, or gives an existing one these settings.
result<transaction_builder> put_job(const records::reader& state, const queue_job& wanted, unix_ms now);
result<transaction_builder> set_paused(const records::reader& state, const job_key& key, bool paused);
/// Makes the job due now. A running job runs again afterwards.
result<transaction_builder> request_run(const records::reader& state, const job_key& key, const std::string& trigger,
                                        unix_ms now);
/// Whether the job's next run lies further ahead than its settings allow, because the clock was or is wrong.
bool is_due_too_late(const queue_job& job, unix_ms now);
/// Makes such a job due now, if its due time comes from a clock that was ahead. Otherwise the transaction is empty.
result<transaction_builder> correct_due_time(const records::reader& state, const job_key& key,
                                             const clock_reading& now);
/// Whether a restart has ended the run after it had stored something. That counts as no failure.
inline bool was_interrupted_while_advancing(const queue_run& run) {
  return run.reason == errc::shutting_down;
}
/// The transaction is empty unless the job is due.
result<transaction_builder> start_run(const records::reader& state, const job_key& key, unix_ms now);
/// The members of `queue_run` that say why it has failed.
struct run_failure {
  errc reason = errc::none;
  bool lacks_source = false;
  std::uint64_t left_out = 0;
};
/// `outcome` is done, failed or cancelled. The transaction is empty unless run `number` is running.
/// A job that lacks its source is tried again hourly, with the trigger "source".
result<transaction_builder> finish_run(const records::reader& state, const job_key& key, std::uint64_t number,
                                       const std::string& outcome, const std::string& message, unix_ms now,
                                       const run_failure& failure = {});
/// Deletes the job with its history. What it has stored stays.
result<transaction_builder> remove_job(const records::reader& state, const job_key& key);
/// Makes the jobs whose origin is the configuration equal to `configured`.
result<transaction_builder> apply_configuration(const records::reader& state, const std::vector<queue_job>& configured,
                                                unix_ms now);

} // namespace weir::queue
