#pragma once
// The backups that the job kind `backup` writes. A backup is a folder JOB.TIME that opens as a record store. Besides
// the shared records it has the block index, and in `files` the data folder's `network` and `datasets`.
#include "actors/model/queue/job_records.hpp"

#include <filesystem>

namespace weir::queue {

struct written_backup {
  std::filesystem::path folder;
  revision at;
};

/// Writes a backup of the node whose data folder is `data`, and deletes the job's backups beyond its `keep`.
/// errc::cancelled once `stop` returns true.
result<written_backup> write_node_backup(const std::shared_ptr<records::record_store>& store,
                                         const std::filesystem::path& data, const queue_job& job, unix_ms now,
                                         const std::function<bool()>& stop);

/// Ends a run that the records show as running although no actor runs it. It has failed, unless it wrote the backup
/// that the records were restored from: repeating that run would delete older backups.
result<transaction_builder> finish_orphaned_run(const records::reader& state, const records::record_store& store,
                                                const job_key& key, std::uint64_t number, unix_ms now);

/// Returns a backup outside the data folder that was written at `since` or later; empty if there is none.
result<std::filesystem::path> find_external_backup(const records::reader& state, const std::filesystem::path& data,
                                                   unix_ms since);

struct restored_backup {
  revision at;
  std::filesystem::path replaced_records; ///< where the previous records are now; empty if there were none
  bool is_of_cluster = false;
};

/// Replaces the records of a stopped node with a verified copy of the backup, and creates the data folder if needed.
/// The backup is only read. After an error or a crash the folder has either its previous records or the restored ones.
/// The restored records of a single node have their payments paused.
result<restored_backup> restore_backup(const std::filesystem::path& backup, const std::filesystem::path& data,
                                       unix_ms now);

} // namespace weir::queue
