#pragma once
// Deletes what LevelDB keeps of the state before a transaction (internal to storage/records).
#include "storage/records/engine/engine.hpp"

namespace weir::records {

/// The record as it was before the transaction `rev` wrote it. Nothing if it was absent, or its history is deleted.
result<std::optional<raw_record>> read_before_image(engine& source, table_id table, std::string_view key, revision rev,
                                                    const leveldb::Snapshot* at = nullptr);

/// Adds to the batch the deletions of the before-images of these mutations of the transaction `rev`, with their ordered
/// values and those of their index rows. What only a damaged row would reveal stays on the disk.
status delete_before_images(const std::shared_ptr<engine>& source, std::span<const mutation> mutations, revision rev,
                            leveldb::WriteBatch& batch);

} // namespace weir::records
