#pragma once
// A LevelDB that may not be written to again after a failed write: its log may
// end in half an entry, and what follows that would be lost at the next start.
// So the first failure closes it for writing, and it is opened anew as soon as
// there is space and nobody reads. (Internal to storage/records.)
#include "storage/records/engine/engine.hpp"

#include <functional>
#include <mutex>

namespace weir::records {

class database {
public:
  using opener = std::function<result<std::shared_ptr<engine>>()>;

  /// `room`: what opening may write.
  database(std::filesystem::path folder, std::size_t room, opener open)
      : folder_{std::move(folder)}, room_{room}, open_{std::move(open)} {}

  status open();
  /// Null while it cannot be opened.
  std::shared_ptr<engine> current() const;
  /// For writing, opened anew if the last write failed. One thread at a time.
  result<std::shared_ptr<engine>> writable();
  /// The same. After a failure nothing is written until it was opened anew.
  status write(engine& to, leveldb::WriteBatch& batch, bool sync);
  /// Writes the engine's pending group, if there is one; from any thread. After a failure it stays pending, and so is
  /// read, until the database is opened anew.
  status apply_pending();
  /// What is only in memory goes to a table, if it can be written to.
  void close();
  error closed_because() const;

private:
  result<std::shared_ptr<engine>> reopen();
  /// A read-only engine is treated like one whose last write failed.
  void use(std::shared_ptr<engine> opened);

  const std::filesystem::path folder_;
  const std::size_t room_;
  const opener open_;

  std::mutex applying_;     ///< taken before `lock_`
  mutable std::mutex lock_; ///< guards what follows
  std::shared_ptr<engine> engine_;
  bool failed_ = false;
  error why_;
};

} // namespace weir::records
