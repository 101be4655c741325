#pragma once
// Replaces damaged tables of a closed record store (internal to storage/records). `folder` is that of the store.
#include "storage/records/store.hpp"

namespace weir::records {

/// Builds the shared records again from the journal, or from a backup in the data folder's `backups` and the journal
/// since then. The old files stay until the new ones have passed a check. Returns a sentence on what it did.
/// errc::corrupt if no source has every transaction.
result<std::string> rebuild_records(const std::filesystem::path& folder);
/// Completes a rebuild that was interrupted while it exchanged the files.
status finish_rebuild(const std::filesystem::path& folder);

/// Records that history up to `head` is about to be erased. The journal then no longer leads from an older backup to
/// the present, because it lacks deletions.
status note_erasure(const std::filesystem::path& folder, revision head);

/// Makes the local tables readable, with the smallest loss: it corrects their files, or else cuts a damaged log, or
/// else calls `set_local_tables_aside`. Adds a sentence for each step but the last to `actions`.
status repair_local_tables(const std::filesystem::path& folder, std::vector<std::string>& actions);
/// Moves them to `local.damaged`, so that the store opens without any.
status set_local_tables_aside(const std::filesystem::path& folder);
/// This file exists from before a log is cut until the row of local_mark.hpp is deleted.
inline std::filesystem::path lost_rows_mark(const std::filesystem::path& folder) {
  return folder / "local" / "INCOMPLETE";
}

} // namespace weir::records
