#pragma once
// The one place that opens a LevelDB database. Its rules hold for all of them:
//
// - Every block is verified when it is read from the disk, whatever the read options say, and in compactions too.
// - Wrong bytes, a short or missing file and EIO all fail the read as corruption, and set the folder's damage note.
// - A database is created only in a folder that has none of its files.
// - A log may end in a write that was torn before it was synced. Any other damage fails the opening, before LevelDB
//   has changed or deleted anything.
#include "storage/records/leveldb/database_files.hpp"

#include <leveldb/db.h>
#include <leveldb/env.h>

namespace weir::records {

/// It must outlive the database that it opens.
class database_folder {
public:
  database_folder(std::filesystem::path path, log_use use);
  ~database_folder();

  /// The caller chooses only sizes, compression and the order of keys in `options`. With a block cache, compactions
  /// are scheduled as compaction_scheduler.hpp describes.
  leveldb::Status open(leveldb::Options options, std::unique_ptr<leveldb::DB>& opened);
  /// Opens an existing database and changes no file. Writes succeed, but stay in memory.
  leveldb::Status open_read_only(leveldb::Options options, std::unique_ptr<leveldb::DB>& opened);
  /// The same for the database of another program. It takes no lock and writes no damage note.
  leveldb::Status open_foreign(std::unique_ptr<leveldb::DB>& opened);

  damage_note damage;

private:
  class watched_files;
  /// Sets `is_new`, and cuts off torn writes.
  leveldb::Status prepare(bool& is_new);
  leveldb::Status open_with(leveldb::Env& files, leveldb::Options options, std::unique_ptr<leveldb::DB>& opened);
  leveldb::Status note(leveldb::Status outcome);

  const std::filesystem::path path_;
  const log_use use_;
  bool is_foreign_ = false;
  std::unique_ptr<leveldb::Env> files_, read_only_files_;
};

/// Use this instead of `Valid`: LevelDB's iterators skip what they cannot read and go on. After the loop, the
/// iterator's status tells an error from the end.
inline bool is_on_row(const leveldb::Iterator& at) {
  return at.Valid() && at.status().ok();
}

/// LevelDB's text, with only the name of the file instead of its path.
std::string status_text(const leveldb::Status& outcome);

} // namespace weir::records
