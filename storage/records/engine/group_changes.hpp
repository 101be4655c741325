#pragma once
// What a group of transactions does to the records (internal to storage/records). One thread fills it; from then on it
// does not change, and any thread may read it: the next group, and every reader until LevelDB has it.
#include "storage/records/engine/recent.hpp"
#include "storage/records/reader.hpp"

#include <leveldb/write_batch.h>

#include <map>
#include <memory_resource>
#include <mutex>
#include <span>
#include <unordered_map>

namespace weir::records {

class group_changes {
public:
  /// A record as the group has left it so far.
  struct entry {
    std::optional<revision> at; ///< none: it is not there
    std::string_view value;     ///< lives as long as the changes
    revision written;           ///< by this group, 0 if it was only read
    bool fresh = false;         ///< nobody had written it before
    std::uint32_t slot = 0;     ///< see ordered_values.hpp
  };
  /// With its place in LevelDB.
  using known = std::pair<const std::string_view, entry>;

  /// Null when the group neither read nor wrote it.
  known* find(std::string_view place);
  const known* find(std::string_view place) const;
  /// What was there before the group, unless it knows the record; place and value are copied.
  known& learn(std::string_view place, entry found);
  /// `records`: one for each of its mutations.
  void write(committed_ptr made, std::span<known* const> records);
  /// Writes a row that follows from the transaction `rev`. It has no history.
  void write_derived(known& row, const std::optional<std::string>& value, revision rev);
  /// Puts or deletes an index row, unless the transaction `rev` has done so itself.
  void write_index(known& row, bool is_present, revision rev);

  /// Scans the range as it is with these changes. `scan_base` scans it without them.
  status scan_over(const std::function<status(const raw_visitor&)>& scan_base, table_id table, const scan_range& range,
                   const raw_visitor& visit) const;
  /// What it wrote or deleted at the places with the prefix that are behind `after`, in their order. The prefix
  /// names a table.
  std::span<const known* const> written(std::string_view prefix, std::string_view after) const;
  /// What it wrote of records that may be read again soon.
  void remember(recent_records& in) const;
  /// Of its first and its last transaction; there is one.
  revision from() const { return made_.front()->rev; }
  revision upto() const { return made_.back()->rev; }

  leveldb::WriteBatch batch; ///< records and their before-images

private:
  std::string_view copy(std::string_view text);
  void write(known& record, std::optional<std::string_view> value, revision rev, std::uint32_t slot);
  /// Returns the revision that wrote it before in this group, or 0.
  revision mark_written(known& row, revision rev);
  void put(std::string_view key, const entry& row);
  void put(std::string_view key, std::string_view value, revision record);

  std::pmr::monotonic_buffer_resource memory_{8 << 10}; ///< hundreds of small things that end together
  std::pmr::unordered_map<std::string_view, entry> seen_{128, &memory_};
  std::vector<committed_ptr> made_; ///< values lie in them
  std::string sealed_;              ///< memory that is used again

  struct written_rows {
    std::vector<const known*> rows;
    std::size_t sorted = 0; ///< a scan sorts the rest
  };
  mutable std::mutex sorting_;
  mutable std::map<table_id, written_rows> by_table_;
};

} // namespace weir::records
