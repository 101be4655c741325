#pragma once
// A backup is a folder job with fixed settings, whose collection keeps versions.
#include "actors/jobs/job_requests.hpp"

namespace weir::queue {

struct backup_settings {
  std::string source, name, at;
  std::optional<std::vector<std::string>> exclude;
  std::optional<bool> delete_excluded;
  bool allow_deletions = false;
  std::string caller_folder;
  std::optional<arrival_rhythm> expect_every;
  std::vector<std::string> add_exclude, remove_exclude;
  bool dry_run = false, allow_empty = false;
  std::optional<bool> ignore_ctime;
  void describe(schema::builder& f);
};

/// Saves the job, and starts a run. `source` is absolute and normal, and the node can read it.
struct put_backup_request : backup_settings {
  static constexpr auto service = service_ids::jobs;
  using response = job_view;
  std::string default_name;
  std::string resolved{};             ///< `source` without its links
  std::vector<std::string> aliases{}; ///< the sources of jobs that lead to the same folder now
};

struct backup_preview {
  queue_job job;                    ///< as the request would leave it
  std::vector<std::string> dropped; ///< the saved patterns that `exclude` lacks
  std::string moved_from;           ///< the source that it had, if that is another folder
  std::uint64_t missing = 0;        ///< the stored files that it would begin to delete, because its folder lacks them
};

/// Checks the request and its ignore files, and changes nothing. errc::precondition if the deletions need
/// `allow_deletions`. It blocks. `member` is empty outside a cluster.
result<backup_preview> preview_backup(const records::reader& state, const put_backup_request& q,
                                      const std::string& member);

void serve_backup_requests(service& jobs);

} // namespace weir::queue
