#pragma once
// Gives back the space of deleted local rows (internal to storage/records).
//
// A large upload puts and later deletes several rows for each file. LevelDB drops them only when further writes push
// the deletions down to their level, which may never happen in an archive.
#include "storage/records/engine/database.hpp"

#include <atomic>
#include <future>

namespace weir::records {

class deletion_compactor {
public:
  deletion_compactor(database& target, std::mutex& writing) : target_{target}, writing_{writing} {}

  /// Counts deletions that were written. Once they are a large part of the database, it compacts that on another
  /// thread. Call it with `writing`.
  void add(std::size_t deletions);

private:
  bool is_due() const;
  status compact();

  database& target_;
  std::mutex& writing_;
  std::atomic<std::size_t> deletions_{0}; ///< since the last compaction began
  std::future<void> running_;             ///< its destructor waits for the thread
};

} // namespace weir::records
