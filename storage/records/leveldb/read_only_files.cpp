#include "storage/records/leveldb/read_only_files.hpp"

#include <leveldb/helpers/memenv.h>

#include <atomic>
#include <cerrno>
#include <cstring>

namespace weir::records {

namespace {

/// Enough to open a database. The limit ends compactions, which would copy the database into memory.
constexpr int max_files_in_memory = 32;

class read_only_env final : public leveldb::EnvWrapper {
public:
  explicit read_only_env(leveldb::Env* disk) : EnvWrapper{disk}, memory_{leveldb::NewMemEnv(disk)} {}

  leveldb::Status NewSequentialFile(const std::string& path, leveldb::SequentialFile** made) override {
    return holder_of(path).NewSequentialFile(path, made);
  }
  leveldb::Status NewRandomAccessFile(const std::string& path, leveldb::RandomAccessFile** made) override {
    return holder_of(path).NewRandomAccessFile(path, made);
  }
  leveldb::Status GetFileSize(const std::string& path, std::uint64_t* size) override {
    return holder_of(path).GetFileSize(path, size);
  }
  bool FileExists(const std::string& path) override { return holder_of(path).FileExists(path); }

  leveldb::Status NewWritableFile(const std::string& path, leveldb::WritableFile** made) override {
    *made = nullptr;
    return ++files_ > max_files_in_memory ? no_space(path) : memory_->NewWritableFile(path, made);
  }
  leveldb::Status NewAppendableFile(const std::string& path, leveldb::WritableFile** made) override {
    *made = nullptr;
    return no_space(path);
  }
  leveldb::Status RemoveFile(const std::string& path) override { return memory_->RemoveFile(path); }
  leveldb::Status RenameFile(const std::string& from, const std::string& to) override {
    return memory_->RenameFile(from, to);
  }
  leveldb::Status NewLogger(const std::string& path, leveldb::Logger** made) override {
    return memory_->NewLogger(path, made);
  }

private:
  static leveldb::Status no_space(const std::string& path) {
    return leveldb::Status::IOError(path, std::strerror(ENOSPC));
  }
  leveldb::Env& holder_of(const std::string& path) { return memory_->FileExists(path) ? *memory_ : *target(); }

  std::unique_ptr<leveldb::Env> memory_;
  std::atomic<int> files_{0};
};

} // namespace

std::unique_ptr<leveldb::Env> read_only_files(leveldb::Env* disk) {
  return std::make_unique<read_only_env>(disk);
}

} // namespace weir::records
