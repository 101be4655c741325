#include "storage/records/engine/database.hpp"

#include "storage/support/crash_point.hpp"
#include "storage/support/write_probe.hpp"

#include <algorithm>
#include <sys/statvfs.h>
#include <thread>

namespace weir::records {

namespace {

/// A database that was closed for lack of room had better stay open for reading.
bool has_room(const std::filesystem::path& folder, std::size_t bytes) {
  struct statvfs found {};
  if (::statvfs(folder.c_str(), &found) != 0)
    return true;
  return found.f_bavail * found.f_frsize >= bytes;
}

/// Orders a batch by its keys. LevelDB then inserts each row near the one before, along a path through its skip list
/// that is in the processor's cache.
class batch_sorter final : leveldb::WriteBatch::Handler {
public:
  /// A smaller batch gains nothing, and a larger one is not worth the memory of its copy.
  static constexpr std::size_t min_size = 8 << 10, max_size = 8 << 20;

  /// The writes of one key keep their order.
  leveldb::Status sort(const leveldb::WriteBatch& batch, leveldb::WriteBatch& sorted) {
    auto read = batch.Iterate(this);
    std::ranges::stable_sort(rows_, {}, &row::key);
    for (const auto& [key, value] : rows_)
      value ? sorted.Put(slice(key), *value) : sorted.Delete(slice(key));
    return read;
  }

private:
  struct row {
    std::string_view key;
    std::optional<leveldb::Slice> value;
  };

  void Put(const leveldb::Slice& key, const leveldb::Slice& value) override { rows_.push_back({view(key), value}); }
  void Delete(const leveldb::Slice& key) override { rows_.push_back({view(key), std::nullopt}); }

  std::vector<row> rows_;
};

} // namespace

status database::open() {
  std::lock_guard guard{lock_};
  WEIR_TRY(auto opened, open_());
  use(std::move(opened));
  return {};
}

void database::use(std::shared_ptr<engine> opened) {
  engine_ = std::move(opened);
  failed_ = !engine_->writable();
  if (failed_)
    why_ = engine_->writable().error();
}

std::shared_ptr<engine> database::current() const {
  std::lock_guard guard{lock_};
  return engine_;
}

error database::closed_because() const {
  std::lock_guard guard{lock_};
  return why_;
}

result<std::shared_ptr<engine>> database::writable() {
  std::unique_lock guard{lock_};
  if (engine_ && !failed_)
    return engine_;
  if (!has_room(folder_, room_))
    return why_;
  // Opening writes, so on a disk that refuses writes the engine stays open for reading.
  guard.unlock();
  WEIR_CHECK(probe_write(folder_));
  guard.lock();
  // Reopening needs the readers gone. Most end within milliseconds, and none announces its end.
  constexpr int max_wait_ms = 500;
  for (int waited = 0; waited < max_wait_ms && engine_.use_count() > 1; ++waited) {
    guard.unlock();
    std::this_thread::sleep_for(std::chrono::milliseconds{1});
    guard.lock();
  }
  return reopen();
}

result<std::shared_ptr<engine>> database::reopen() {
  if (engine_ && engine_.use_count() > 1)
    return fail(errc::overloaded, "The database waits for its readers before it is reopened. Retry the write.",
                folder_.string());
  engine_.reset();
  auto opened = open_();
  if (!opened) {
    why_ = opened.error();
    return why_;
  }
  use(*std::move(opened));
  if (failed_)
    return why_;
  return engine_;
}

status database::write(engine& to, leveldb::WriteBatch& batch, bool sync) {
  leveldb::WriteOptions how;
  how.sync = sync;
  leveldb::WriteBatch sorted;
  const auto size = batch.ApproximateSize();
  const bool is_sorted =
      size >= batch_sorter::min_size && size <= batch_sorter::max_size && batch_sorter{}.sort(batch, sorted).ok();
  auto written = to.db().Write(how, is_sorted ? &sorted : &batch);
  if (written.ok())
    return {};
  auto problem = from_leveldb(written, folder_.string());
  std::lock_guard guard{lock_};
  failed_ = true;
  why_ = problem;
  return problem;
}

status database::apply_pending() {
  std::lock_guard one_at_a_time{applying_};
  auto to = current();
  auto changes = to ? to->pending() : nullptr;
  if (!changes)
    return {};
  changes->remember(to->recent);
  WEIR_CHECK(write(*to, changes->batch, false));
  to->set_pending(nullptr);
  crash_point("records.commit.after");
  return {};
}

void database::close() {
  (void)apply_pending(); // else the next start has it from the journal
  std::lock_guard guard{lock_};
  if (engine_ && !failed_)
    engine_->flush();
}

} // namespace weir::records
