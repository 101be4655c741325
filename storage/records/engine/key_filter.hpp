#pragma once
// Says of nearly all records that are not there that it is so, without LevelDB (internal to storage/records).
//
// A new record is looked for twice, to decide and for its precondition. LevelDB's own filters leave out its write
// buffer. Nothing is read at the start: who does not find
// a record has the filter learn some more keys of that table, until it has all.
#include "messages/types/transaction.hpp"
#include "storage/support/bloom_filter.hpp"

#include <leveldb/db.h>

#include <array>
#include <map>
#include <mutex>

namespace weir::records {

/// Thread-safe. Belongs to one opened database. Places are those of layout::record_key.
class key_filter {
public:
  /// Before it is written or deleted.
  void insert(std::string_view place);
  /// False: it has not been there since the database was opened.
  bool may_have(std::string_view place) const;
  /// It was looked for in vain.
  void missed(std::string_view place, leveldb::DB& in);

private:
  static constexpr std::size_t tables = 256; ///< by their numbers

  bool contains(std::uint64_t hash) const;

  // Of 4, 12 and 48 MiB, for 54 million keys together. Each takes memory only once the previous one is full.
  bloom_filter<1 << 19> small_;
  bloom_filter<3 << 19> medium_;
  bloom_filter<12 << 19> large_;
  std::atomic<std::size_t> inserted_{0};
  std::array<std::atomic<std::uint32_t>, tables> misses_{};
  std::array<std::atomic<bool>, tables> complete_{};
  std::mutex learning_;                  ///< guards what follows
  std::map<table_id, std::string> next_; ///< the first place that is not learnt
};

} // namespace weir::records
