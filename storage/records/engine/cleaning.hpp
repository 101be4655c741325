#pragma once
// Takes what was deleted off the disk (internal to storage/records).
//
// LevelDB keeps what was deleted until it happens to write its table anew, and
// does that only where a younger table overlaps it. So keys that mean nothing
// are written between the others, so many that each table has one, and then the
// range is compacted. Only ranges that may hold something of what was erased:
// of a table whose keys have several parts, all that begins as an erased key
// does, thus everything of its instance or owner; of other tables everything.
#include "storage/records/engine/engine.hpp"

#include <deque>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace weir::records {

/// From the first key up to, and without, the second.
using key_range = std::pair<std::string, std::string>;

/// Where something was erased.
class erased_keys {
public:
  void add(table_id table, std::string_view key);
  void add(const erased_keys& more);
  /// Tables of which no more is known; as a set of bits, which can be written down without a name in it.
  void add_whole(std::uint64_t tables);
  std::uint64_t tables() const;
  /// Of the table, in the database; `kind` is that of layout.hpp. Nothing was erased: none.
  std::optional<key_range> range(char kind, table_id table) const;

private:
  struct parts {
    std::string least, most; ///< first parts of keys, with what ends them
    bool whole = false;
  };
  std::map<table_id, parts> known_;
};

/// The work, part by part. One thread at a time.
class table_cleaning {
public:
  /// It begins anew. `before`: the tables where something was erased and is not yet cleaned, also by an earlier
  /// process.
  void add(const erased_keys& keys, std::uint64_t before);
  bool begun() const { return begun_; }
  void begin(engine& of, std::uint64_t tables);
  bool done() const { return left_.empty(); }
  /// The next part, about `size` bytes: keys that have to be written to, whether they are there or not; then `compact`.
  std::vector<std::string> next(engine& of, std::uint64_t size);
  void compact(engine& of) const;
  void end();

private:
  erased_keys erased_;
  std::deque<key_range> left_;
  key_range part_;
  bool begun_ = false;
};

} // namespace weir::records
