#pragma once
// The requests of the service `jobs`, and how it shows a job. Every member answers them, because they only write
// records.
#include "actors/model/queue/job_progress.hpp"
#include "actors/model/queue/job_records.hpp"
#include "actors/support/schema/records.hpp"
#include "actors/support/service/service.hpp"
#include "actors/support/service/service_id.hpp"

namespace weir::service_ids {
inline constexpr service_id jobs{"jobs"};
inline constexpr service_id leader_jobs{"leader_jobs", actor_placement::leader_only};
} // namespace weir::service_ids

namespace weir::queue {

struct run_view : queue_run {
  void describe(schema::builder& f) {
    f.named("QueueRun");
    f("number", number);
    f("trigger", trigger,
      "Why it ran: schedule, request, retry, source (it was missing), folder, or the name of an event.");
    f("state", state).one_of("running done failed cancelled");
    f("started", started);
    f("finished", finished);
    f("message", message, "What the run did, or why it failed.");
  }
};

struct progress_view : job_progress {
  void describe(schema::builder& f) {
    f.named("QueueProgress");
    f("scanning", scanning, "The run is still looking for changes, so the totals are not known yet.");
    f("files", files, "The new and changed files that are done.");
    f("totalFiles", total_files);
    f("bytes", bytes, "The bytes of those files that are done.");
    f("totalBytes", total_bytes);
  }
};

struct job_view : queue_job {
  std::optional<run_view> last;
  std::string runs_on{}, member{};
  std::optional<progress_view> progress{};

  static result<job_view> of(const records::reader& r, queue_job job);
  void describe(schema::builder& f);
};

struct job_request {
  std::string name;
  owner_id owner;
  void describe(schema::builder& f) {
    f("name", name, "The name of the job.");
    f("owner", owner, "The job belongs to this owner. Operator only.").in_query();
  }
  /// All admins share the node's jobs.
  job_key key(const caller& who) const {
    return {!who.admin ? who.owner : owner.value.empty() ? node_owner : owner, name};
  }
};

/// errc::not_found, also for a job that the caller may not see.
result<job_view> visible_job(const caller& who, const records::reader& state, const job_request& q);

/// A request that is answered with the job as it is afterwards.
struct job_change : job_request {
  static constexpr auto service = service_ids::jobs;
  using response = job_view;
};

struct put_job_request : job_change {
  job_settings settings;
  std::string member;
  void describe(schema::builder& f);
};

struct run_job_request : job_change {};
struct pause_job_request : job_change {};
struct resume_job_request : job_change {};
struct cancel_job_request : job_change {};

struct remove_job_request : job_request {
  static constexpr auto service = service_ids::jobs;
  using response = nothing;
};

/// Refuses the `target` of a folder job if the collection that it creates would hide a part of another.
status check_folder_target(const records::reader& state, const queue_job& job);

void serve_job_requests(service& jobs);

} // namespace weir::queue
