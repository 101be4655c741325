#include "storage/records/leveldb/compaction_scheduler.hpp"

#include <leveldb/cache.h>
#include <leveldb/env.h>

#include <atomic>
#include <cmath>
#include <condition_variable>
#include <functional>
#include <mutex>
#include <sstream>
#include <thread>
#include <utility>

#include <pthread.h>

namespace weir::records {

namespace {

/// LevelDB compacts level 0 at 4 tables, slows writes down at 8 and stops them at 12.
constexpr int full_level_0 = 4, urgent_level_0 = 7;

int tables_in_level_0(leveldb::DB& db) {
  std::string count;
  return db.GetProperty("leveldb.num-files-at-level0", &count) ? std::stoi(count) : urgent_level_0;
}

/// Level n may hold 10^n MiB.
bool has_full_level(leveldb::DB& db) {
  std::string text;
  db.GetProperty("leveldb.stats", &text);
  std::istringstream lines{text};
  for (std::string line; std::getline(lines, line);) {
    int level = 0, tables = 0;
    double mib = 0;
    if (std::istringstream{line} >> level >> tables >> mib
        && (level == 0 ? tables >= full_level_0 : mib > std::pow(10, level)))
      return true;
  }
  return false;
}

/// LevelDB calls it with its own mutex held, so it never calls LevelDB while it holds `lock_`.
class compaction_scheduler final : public leveldb::EnvWrapper {
public:
  compaction_scheduler(leveldb::Env* files, std::size_t reads_per_merge)
      : EnvWrapper{files}, reads_per_merge_{reads_per_merge} {}
  ~compaction_scheduler() override {
    update([this] { is_stopped_ = true; });
    if (thread_.joinable())
      thread_.join();
  }

  void start(leveldb::DB& db) {
    has_full_buffer_ = false; // opening has created the first log
    thread_ = std::thread{[this, &db] { run(db); }};
  }
  /// No job is held while there is a waiter.
  void add_waiters(int count) {
    update([&] { waiters_ += count; });
  }
  void count_read() {
    if (reads_.fetch_add(1, std::memory_order_relaxed) + 1 == reads_per_merge_)
      update([] {});
  }

  void Schedule(void (*function)(void*), void* argument) override {
    update([&] { job_ = [function, argument] { function(argument); }; });
  }
  /// Each write buffer has a log of its own.
  leveldb::Status NewWritableFile(const std::string& path, leveldb::WritableFile** made) override {
    if (path.ends_with(".log"))
      update([this] { has_full_buffer_ = true; });
    return EnvWrapper::NewWritableFile(path, made);
  }

private:
  void update(const std::function<void()>& change) {
    const std::lock_guard guard{lock_};
    change();
    changed_.notify_one();
  }

  // The database outlives a job that it has scheduled, and only a job changes its levels.
  void run(leveldb::DB& db) {
    ::pthread_setname_np(::pthread_self(), "compaction");
    for (bool is_first = true;; is_first = false) {
      std::unique_lock guard{lock_};
      changed_.wait(guard, [this] { return job_ || is_stopped_; });
      if (!job_)
        return;
      guard.unlock();
      const bool is_due = tables_in_level_0(db) >= urgent_level_0 || (!is_first && has_full_level(db));
      guard.lock();
      changed_.wait(guard, [&] { return is_due || has_full_buffer_ || waiters_ > 0 || reads_ >= reads_per_merge_; });
      has_full_buffer_ = false;
      const auto job = std::exchange(job_, {});
      guard.unlock();
      job();
      reads_ = 0;
    }
  }

  const std::size_t reads_per_merge_;
  std::atomic<std::size_t> reads_{0}; ///< of blocks, since the last job
  std::thread thread_;
  std::condition_variable changed_;
  std::mutex lock_; ///< guards what follows
  std::function<void()> job_;
  int waiters_ = 0;
  bool has_full_buffer_ = false, is_stopped_ = false;
};

/// Counts the blocks that are read, including those of deleted rows that a scan skips.
class read_counting_cache final : public leveldb::Cache {
public:
  read_counting_cache(leveldb::Cache& blocks, compaction_scheduler& scheduler)
      : blocks_{blocks}, scheduler_{scheduler} {}

  Handle* Lookup(const leveldb::Slice& key) override {
    scheduler_.count_read();
    return blocks_.Lookup(key);
  }
  Handle* Insert(const leveldb::Slice& key, void* value, std::size_t charge,
                 void (*deleter)(const leveldb::Slice&, void*)) override {
    return blocks_.Insert(key, value, charge, deleter);
  }
  void Release(Handle* handle) override { blocks_.Release(handle); }
  void* Value(Handle* handle) override { return blocks_.Value(handle); }
  void Erase(const leveldb::Slice& key) override { blocks_.Erase(key); }
  std::uint64_t NewId() override { return blocks_.NewId(); }
  std::size_t TotalCharge() const override { return blocks_.TotalCharge(); }

private:
  leveldb::Cache& blocks_;
  compaction_scheduler& scheduler_;
};

/// Tells the scheduler of the two calls that wait for a job.
class scheduled_database final : public leveldb::DB {
public:
  /// A merge rewrites about one write buffer, and reading a block costs about as much as rewriting 300 bytes.
  explicit scheduled_database(const leveldb::Options& options)
      : scheduler_{options.env, options.write_buffer_size / 32}, cache_{*options.block_cache, scheduler_} {}
  ~scheduled_database() override { scheduler_.add_waiters(1); }

  leveldb::Status open(leveldb::Options options, const std::string& folder) {
    options.env = &scheduler_;
    options.block_cache = &cache_;
    leveldb::DB* db = nullptr;
    auto opened = leveldb::DB::Open(options, folder, &db);
    db_.reset(db);
    if (db_)
      scheduler_.start(*db_);
    return opened;
  }

  void CompactRange(const leveldb::Slice* begin, const leveldb::Slice* end) override {
    scheduler_.add_waiters(1);
    db_->CompactRange(begin, end);
    scheduler_.add_waiters(-1);
  }

  leveldb::Status Put(const leveldb::WriteOptions& how, const leveldb::Slice& key,
                      const leveldb::Slice& value) override {
    return db_->Put(how, key, value);
  }
  leveldb::Status Delete(const leveldb::WriteOptions& how, const leveldb::Slice& key) override {
    return db_->Delete(how, key);
  }
  leveldb::Status Write(const leveldb::WriteOptions& how, leveldb::WriteBatch* batch) override {
    return db_->Write(how, batch);
  }
  leveldb::Status Get(const leveldb::ReadOptions& how, const leveldb::Slice& key, std::string* value) override {
    return db_->Get(how, key, value);
  }
  leveldb::Iterator* NewIterator(const leveldb::ReadOptions& how) override { return db_->NewIterator(how); }
  const leveldb::Snapshot* GetSnapshot() override { return db_->GetSnapshot(); }
  void ReleaseSnapshot(const leveldb::Snapshot* snapshot) override { db_->ReleaseSnapshot(snapshot); }
  bool GetProperty(const leveldb::Slice& name, std::string* value) override { return db_->GetProperty(name, value); }
  void GetApproximateSizes(const leveldb::Range* ranges, int count, std::uint64_t* sizes) override {
    db_->GetApproximateSizes(ranges, count, sizes);
  }

private:
  compaction_scheduler scheduler_;
  read_counting_cache cache_;
  std::unique_ptr<leveldb::DB> db_; ///< closes first
};

} // namespace

leveldb::Status open_with_scheduler(const leveldb::Options& options, const std::string& folder,
                                    std::unique_ptr<leveldb::DB>& opened) {
  auto made = std::make_unique<scheduled_database>(options);
  auto outcome = made->open(options, folder);
  if (outcome.ok())
    opened = std::move(made);
  return outcome;
}

} // namespace weir::records
