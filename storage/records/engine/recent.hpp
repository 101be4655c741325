#pragma once
// Records as they were written last, in memory (internal to storage/records).
//
// Most of what is read was written a moment ago: a job, a deal and a content go
// from state to state, and each step reads the record twice, once to decide and
// once to keep what it was. LevelDB searches its buffer and a few tables for that.
//
// They lie one behind the other in a ring, where a record takes the place of what it was, or else of the oldest:
// nothing is allocated or freed for one. A table of fixed size says where the last one of each key begins.
#include "storage/records/reader.hpp"

#include <memory>
#include <mutex>
#include <vector>

namespace weir::records {

/// Thread-safe. Belongs to one opened database: what fails to be written there closes it.
class recent_records {
public:
  /// `bytes` of keys and values; the table takes an eighth more.
  explicit recent_records(std::size_t bytes);

  struct found {
    std::optional<raw_record> record; ///< none: it was deleted
    std::uint32_t value_slot = 0;     ///< see ordered_values.hpp
  };

  /// Before the database has it, so that nobody finds an older one here than there.
  void put(std::string_view place, std::optional<std::string_view> value, revision written,
           std::uint32_t value_slot = 0);
  /// As it is in a state that has at least what was committed up to `state`;
  /// nothing when it has left the memory, or was written later.
  std::optional<found> find(std::string_view place, revision state) const;
  /// The earliest state for which `find` has the record, which is usually its last write.
  std::optional<revision> last_write(std::string_view place) const;

  /// Enables `put_read`. From now on every write of a record must call `put`.
  void start_caching_reads();
  /// Keeps a record that was read from the database in `state`, unless it may have been written since. Null: it
  /// is absent.
  void put_read(std::string_view place, const raw_record* record, std::uint32_t value_slot, revision state);

private:
  /// Where a record begins, counted in all bytes that were ever written, and a few bits of its key's hash. Of keys
  /// that have the same line and bits only the one that was written last is found.
  struct slot {
    std::uint64_t at : 52 = 0, print : 12 = 0;
  };
  struct alignas(64) line {
    slot slots[8];
  };

  /// Bytes of its record; 0 when that was written over. With the lock.
  std::size_t room_of(slot s) const;
  /// The start of the record in the ring, or null. The caller holds the lock.
  const char* locate(std::string_view place) const;
  /// The caller holds the lock.
  void insert(std::uint64_t hash, std::string_view place, std::optional<std::string_view> value, revision written,
              std::uint32_t value_slot);

  const std::size_t size_;
  mutable std::mutex lock_; ///< guards what follows
  std::unique_ptr<char[]> ring_;
  std::vector<line> lines_;
  std::vector<revision> line_writes_; ///< for each line, the last write of any of its keys
  bool caches_reads_ = false;
  std::uint64_t end_; ///< begins beyond `size_`, so that an empty slot is one that was written over
};

} // namespace weir::records
