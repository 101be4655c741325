#pragma once
// The filters that lists and watches of jobs and logs share.
#include "node/operations/core/hot_reads.hpp"

namespace weir::api {

struct job_selector {
  ffs::job_filter listed;
  std::string state;

  void describe(schema::builder& f);
  /// Matches each CID in both versions.
  ffs::job_filter filter() const;
};

/// Whether a watch reports the job. Its initial state leaves out finished jobs unless the filter names them.
inline bool is_watched(const ffs::job_filter& filter, const ffs::job& j, bool initial) {
  return filter.wants(j) && !(initial && !filter.named() && ffs::is_final(j.state));
}

struct log_selector : cid_request {
  std::string job;

  void describe(schema::builder& f);
  bool matches(const ffs::log_line& line) const { return job.empty() || line.job.value == job; }
  /// The prefix of the log's keys.
  result<std::string> prefix(const context& c) const;
};

} // namespace weir::api
