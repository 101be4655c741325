#pragma once
// `weir backup --from-here`: a backup whose runs this machine makes, over the HTTP API. Its settings are in a file
// beside the saved login, one for each folder, and a systemd user timer starts the runs.
#include "node/cli/context.hpp"

namespace weir::cli {

/// Prepares the collection, saves the settings, starts the timer and makes the first run. `wanted` has the fields of
/// `POST /queue/backups`; a setting that it lacks keeps its value.
result<int> set_up_remote_backup(context& c, const json::value& wanted);
/// Makes one run with the saved settings of the folder.
result<int> run_remote_backup(context& c, const std::string& source);
/// The saved settings of the folder, with the fields of a job and `collection`. Null if it has none.
json::value read_remote_backup(const std::string& source);
/// Lists what a run of this job, or of these settings, would send to `target` and delete there.
result<int> preview_backup_run(context& c, const json::value& job);

} // namespace weir::cli
