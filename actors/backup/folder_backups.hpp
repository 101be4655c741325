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
  void describe(schema::builder& f);
};

/// Saves the job, and starts a run. `source` is canonical, and the node can read it.
struct put_backup_request : backup_settings {
  static constexpr auto service = service_ids::jobs;
  using response = job_view;
  std::string default_name;
};

/// Returns the number of stored files that the backup would begin to delete, because its folder lacks them.
/// errc::precondition if that needs `allow_deletions`. It blocks. `member` is empty outside a cluster.
result<std::uint64_t> check_first_deletions(const records::reader& state, const put_backup_request& q,
                                            const std::string& member);

} // namespace weir::queue
