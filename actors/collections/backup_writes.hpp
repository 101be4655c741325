#pragma once
// A backup mirrors its source, so its next run undoes what anything else has written. The write gets a warning, and the
// run names what it deletes.
#include "actors/collections/requests.hpp"
#include "storage/records/transaction_builder.hpp"

namespace weir::collections {

/// Nothing unless the newest run that mirrored a folder was a backup's.
result<std::optional<backup_source>> backup_source_of(const records::reader& state, const collection_id& id);
/// Empty unless the path belongs to a backup.
result<std::string> backup_warning(const records::reader& state, const collection_id& id, const std::string& path);
/// The view of an entry that was just written, with that warning unless a run has written it.
collection_entry_view written_entry_view(const records::reader& state, const collection_entry& entry);

/// If a run of a backup is under way, adds a note to it for each of these paths that its source never had. `state` is
/// from before their deletion.
result<records::transaction_builder> note_deleted_additions(const records::reader& state, const collection_id& id,
                                                            const std::vector<std::string>& paths);

} // namespace weir::collections
