#pragma once
// Finds out at the end of a backup's run whether it covers less than the one before: a stored folder has become a link
// or a mount point, or most files were deleted or overwritten. It compares the versions of the collection, so it also
// sees what an interrupted run has done. The warning is `run_marks::loss`.
#include "actors/collections/sync_runs.hpp"
#include "actors/model/encryption/archive_context.hpp"
#include "actors/support/service/service.hpp"

namespace weir::collections {

/// What the collection lacks now of the files that a run left. A file whose bytes are at any path is not gone.
struct run_comparison {
  std::uint64_t run = 0;
  std::uint64_t files = 0, gone = 0; ///< both 0 if too few have changed to count them
  std::vector<std::string>
      lost_folders{}; ///< links now, or among those that were asked for; most of their files are gone
};

struct coverage_survey {
  run_comparison with_last, with_spared; ///< `run` is 0 if there is no such run
};

/// It blocks. It reads the old versions, and the entries only if a link has replaced a folder or many files are gone.
result<coverage_survey> survey_coverage(const records::reader& state, const collection_id& id,
                                        const end_run_request& ending);

/// Opens, extends or ends the warning.
run_marks judge_coverage(run_marks marks, const coverage_survey& survey, const end_run_request& ending);

/// Adds the change of the marks, and the event if the warning has changed.
status record_coverage(const records::reader& state, const collection& parent, const run_marks& after,
                       transaction_builder& t);

/// Ends the warning, so that the retention rule applies to the spared run again.
struct acknowledge_loss_request : collection_request {
  using response = nothing;
};
task<nothing> acknowledge_loss(const request_context& c, const acknowledge_loss_request& q);

} // namespace weir::collections
