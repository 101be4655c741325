#include "storage/records/leveldb/database_folder.hpp"

#include "storage/records/leveldb/compaction_scheduler.hpp"
#include "storage/records/leveldb/read_only_files.hpp"
#include "storage/records/leveldb/table_files.hpp"

#include <fcntl.h>

namespace weir::records {

namespace {

/// Writes the mark of a log or a manifest after each sync.
class marked_log final : public leveldb::WritableFile {
public:
  marked_log(leveldb::WritableFile* file, const std::filesystem::path& path, unsigned slot)
      : file_{file}, mark_{path.parent_path() / sync_marks_file, slot}, written_{file_number(path), 0} {}

  void mark() { mark_.write(written_); }

  leveldb::Status Append(const leveldb::Slice& data) override {
    written_.end += data.size();
    return track(file_->Append(data));
  }
  leveldb::Status Close() override { return file_->Close(); }
  leveldb::Status Flush() override { return track(file_->Flush()); }
  leveldb::Status Sync() override {
    auto outcome = track(file_->Sync());
    if (!has_failed_)
      mark();
    return outcome;
  }

private:
  leveldb::Status track(leveldb::Status outcome) {
    has_failed_ = has_failed_ || !outcome.ok();
    return outcome;
  }

  std::unique_ptr<leveldb::WritableFile> file_;
  sync_mark mark_;
  sync_position written_;
  bool has_failed_ = false;
};

leveldb::Status as_leveldb_status(const error& problem) {
  return leveldb::Status::IOError(problem.value, problem.message);
}

status cut_torn_write(const damaged_file& torn) {
  WEIR_TRY(const auto file, open_descriptor(torn.path, O_WRONLY));
  WEIR_CHECK(cut_file(file.get(), torn.intact_size, torn.path));
  return sync_file(file.get(), torn.path);
}

} // namespace

/// Sees every failed read of a table, including those of compactions and those that LevelDB ignores.
class database_folder::watched_files final : public leveldb::EnvWrapper {
public:
  explicit watched_files(database_folder& owner)
      : EnvWrapper{owner.use_ == log_use::none ? table_files_only() : table_files()}, owner_{owner} {}

  leveldb::Status NewRandomAccessFile(const std::string& path, leveldb::RandomAccessFile** made) override {
    auto outcome = EnvWrapper::NewRandomAccessFile(path, made);
    if (outcome.ok())
      *made = new watched_table{*made, owner_};
    return path.ends_with(".ldb") ? owner_.note(outcome) : outcome; // after a failure LevelDB tries an older name
  }

  leveldb::Status NewWritableFile(const std::string& name, leveldb::WritableFile** made) override {
    auto outcome = EnvWrapper::NewWritableFile(name, made);
    const std::filesystem::path path{name};
    if (!outcome.ok() || file_number(path) == 0)
      return outcome;
    if (!path.has_extension()) {
      *made = new marked_log{*made, path, manifest_mark_slot};
    } else if (path.extension() == ".log" && owner_.use_ != log_use::none) {
      auto* log = new marked_log{*made, path, log_mark_slot};
      *made = log;
      if (sync_folder(owner_.path_)) // from now on a missing log is damage
        log->mark();
    }
    return outcome;
  }

  /// LevelDB's lock would create a file, and other programs take another kind of lock.
  leveldb::Status LockFile(const std::string& path, leveldb::FileLock** lock) override {
    *lock = nullptr;
    return owner_.is_foreign_ ? leveldb::Status{} : EnvWrapper::LockFile(path, lock);
  }

private:
  class watched_table final : public leveldb::RandomAccessFile {
  public:
    watched_table(leveldb::RandomAccessFile* file, database_folder& owner) : file_{file}, owner_{owner} {}
    leveldb::Status Read(std::uint64_t offset, std::size_t size, leveldb::Slice* out, char* scratch) const override {
      return owner_.note(file_->Read(offset, size, out, scratch));
    }

  private:
    std::unique_ptr<leveldb::RandomAccessFile> file_;
    database_folder& owner_;
  };

  database_folder& owner_;
};

std::string status_text(const leveldb::Status& outcome) {
  auto text = outcome.ToString();
  if (const auto first = text.find(" /"); first != text.npos)
    text.erase(first + 1, text.rfind('/', text.find(": ", first)) - first);
  if (text.ends_with('.'))
    text.pop_back();
  return text;
}

database_folder::database_folder(std::filesystem::path path, log_use use)
    : damage{path}, path_{std::move(path)}, use_{use}, files_{std::make_unique<watched_files>(*this)} {}

database_folder::~database_folder() = default;

leveldb::Status database_folder::note(leveldb::Status outcome) {
  if (outcome.IsCorruption() && !is_foreign_)
    damage.set({path_.filename().string(), status_text(outcome) + "."});
  return outcome;
}

leveldb::Status database_folder::prepare(bool& is_new) {
  const auto found = inspect_database(path_, use_);
  if (!found)
    return as_leveldb_status(found.error());
  if (!found->damaged.empty())
    return note(leveldb::Status::Corruption(found->damaged.front().path.string(), found->damaged.front().what));
  for (const auto& torn : found->torn)
    if (const auto cut = cut_torn_write(torn); !cut)
      return as_leveldb_status(cut.error());
  is_new = found->is_new;
  std::ignore = remove_file(path_ / sync_marks_file); // the opening begins another log and another manifest
  return {};
}

leveldb::Status database_folder::open_with(leveldb::Env& files, leveldb::Options options,
                                           std::unique_ptr<leveldb::DB>& opened) {
  options.env = &files;
  options.paranoid_checks = true;
  if (options.block_cache != nullptr)
    return note(open_with_scheduler(options, path_.string(), opened));
  leveldb::DB* db = nullptr;
  auto outcome = leveldb::DB::Open(options, path_.string(), &db);
  opened.reset(db);
  return note(outcome);
}

leveldb::Status database_folder::open(leveldb::Options options, std::unique_ptr<leveldb::DB>& opened) {
  // Nothing is inspected or cut while another process uses the folder.
  files_->CreateDir(path_.string());
  leveldb::FileLock* lock = nullptr;
  auto outcome = files_->LockFile((path_ / "LOCK").string(), &lock);
  if (!outcome.ok())
    return outcome;
  outcome = prepare(options.create_if_missing);
  files_->UnlockFile(lock);
  return outcome.ok() ? open_with(*files_, options, opened) : outcome;
}

leveldb::Status database_folder::open_read_only(leveldb::Options options, std::unique_ptr<leveldb::DB>& opened) {
  read_only_files_ = read_only_files(files_.get());
  options.create_if_missing = false;
  return open_with(*read_only_files_, options, opened);
}

leveldb::Status database_folder::open_foreign(std::unique_ptr<leveldb::DB>& opened) {
  is_foreign_ = true;
  leveldb::Options options;
  options.max_open_files = 200;
  return open_read_only(options, opened);
}

} // namespace weir::records
