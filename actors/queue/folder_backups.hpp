#pragma once
// A backup is a folder job with fixed settings, whose collection keeps versions.
#include "actors/queue/job_requests.hpp"

namespace weir::queue {

struct backup_settings {
  std::string source, name, at;
  std::optional<std::vector<std::string>> exclude;
  void describe(schema::builder& f);
};

/// Saves the job, and starts a run. `source` is canonical, and the node can read it.
struct put_backup_request : backup_settings {
  static constexpr auto service = service_ids::jobs;
  using response = job_view;
  std::string default_name;
};

void serve_backup_requests(service& jobs);

} // namespace weir::queue
