#pragma once
// Opens a LevelDB on a disk that has no space left (internal to storage/records).
#include <leveldb/env.h>

#include <memory>

namespace weir::records {

/// An environment that reads from `disk` and changes nothing there. LevelDB writes a manifest, a log and a table
/// whenever it is opened; these stay in memory, at most 32 files, and are gone with the environment.
std::unique_ptr<leveldb::Env> read_only_files(leveldb::Env* disk);

} // namespace weir::records
