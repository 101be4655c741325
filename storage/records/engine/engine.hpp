#pragma once
// LevelDB behind Weir's errors (internal to storage/records). Reads check
// LevelDB's own block checksums and ours of each value.
#include "storage/records/engine/group_changes.hpp"
#include "storage/records/engine/key_filter.hpp"
#include "storage/records/engine/last_error.hpp"
#include "storage/records/engine/recent.hpp"
#include "storage/records/leveldb/database_folder.hpp"
#include "storage/records/store.hpp"

#include <leveldb/cache.h>
#include <leveldb/db.h>
#include <leveldb/env.h>
#include <leveldb/filter_policy.h>
#include <leveldb/write_batch.h>

#include <memory>

namespace weir::records {

/// `what` is for people: what was being done, or the place of a record.
error from_leveldb(const leveldb::Status& s, std::string what);

inline leveldb::Slice slice(std::string_view text) {
  return {text.data(), text.size()};
}
inline std::string_view view(const leveldb::Slice& s) {
  return {s.data(), s.size()};
}

struct engine_options {
  std::size_t write_buffer = 0, block_cache = 0;
  std::size_t recent = 0; ///< bytes of records that were written last
  bool log = true;        ///< without one, what is not yet in a table is gone when the process ends
  bool strict = true;     ///< ignored: database_folder.hpp has one policy for all databases
  bool mapped = false;    ///< ignored
};

/// An open database. Whoever reads holds it, so that it outlives the read.
class engine {
public:
  /// On a full disk an existing database is opened read-only.
  static result<std::shared_ptr<engine>> open(const std::filesystem::path& folder, const engine_options& options);
  explicit engine(std::size_t recent_bytes) : recent{recent_bytes} {}

  recent_records recent;
  key_filter keys;

  damage_note& damage() { return folder_->damage; }
  /// Returns `outcome`, and notes the damage if it is errc::corrupt.
  status note_read(status outcome) {
    if (!outcome && outcome.error().code == errc::corrupt)
      damage().set({outcome.error().value, outcome.error().message});
    return outcome;
  }

  leveldb::DB& db() { return *db_; }
  /// Why it is read-only, if it is. Writes to such a database succeed, but stay in memory.
  const status& writable() const { return writable_; }
  /// Everything that was written is in tables, synced.
  void flush();

  /// A group that is committed and not yet in LevelDB; there is at most one. Null: LevelDB has it now.
  void set_pending(std::shared_ptr<group_changes> changes);
  std::shared_ptr<group_changes> pending() const;
  /// LevelDB as it is, and what it may lack of the newest state. The snapshot is to be released.
  std::pair<const leveldb::Snapshot*, std::shared_ptr<const group_changes>> snapshot();

  /// The unsealed value. `where` names it in errc::corrupt.
  template <class Where>
  result<std::optional<std::string>> get(std::string_view key, const leveldb::Snapshot* at, Where where) {
    auto found = get_unsealed(key, at);
    if (!found && found.error().code == errc::corrupt)
      return note_read(fail(errc::corrupt, found.error().message, where())).error();
    return found;
  }

  /// A number about the store; 0 when it was never written.
  result<std::uint64_t> number(std::string_view name, const leveldb::Snapshot* at = nullptr);
  static void put_number(leveldb::WriteBatch& batch, std::string_view name, std::uint64_t value);

private:
  result<std::optional<std::string>> get_unsealed(std::string_view key, const leveldb::Snapshot* at);

  mutable std::mutex pending_lock_;
  std::shared_ptr<group_changes> pending_;
  std::unique_ptr<const leveldb::FilterPolicy> filter_;
  std::unique_ptr<leveldb::Cache> cache_;
  status writable_;
  std::unique_ptr<database_folder> folder_;
  std::unique_ptr<leveldb::DB> db_; // goes before what it uses
};

/// The options of a read at a snapshot, or of the newest state.
leveldb::ReadOptions checked(const leveldb::Snapshot* at);

/// Walks the keys with a prefix in order; see `scan_range`. It ends at the first error, so check `status` when it is
/// no longer valid.
class cursor {
public:
  cursor(std::shared_ptr<engine> source, const leveldb::ReadOptions& how, std::string base, const scan_range& range);

  bool valid() const;
  void next();
  /// Without the base.
  std::string_view key() const { return view(at_->key()).substr(base_size_); }
  std::string_view full_key() const { return view(at_->key()); }
  std::string_view sealed() const { return view(at_->value()); }
  /// An error that ended the walk early.
  leveldb::Status status() const { return at_->status(); }

private:
  std::shared_ptr<engine> source_;
  std::string prefix_; ///< base and range prefix
  std::size_t base_size_;
  std::unique_ptr<leveldb::Iterator> at_;
};

} // namespace weir::records
