#include "storage/records/leveldb/table_files.hpp"

#include "storage/records/leveldb/database_files.hpp"
#include "storage/records/leveldb/leveldb_format.hpp"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstring>
#include <memory>
#include <string>
#include <utility>

namespace weir::records {

namespace {

/// Never NotFound, which LevelDB would pass on as the absence of a key.
leveldb::Status problem(const std::string& path) {
  const int number = errno;
  const auto* text = std::strerror(number);
  return is_media_error(number) ? leveldb::Status::Corruption(path, text) : leveldb::Status::IOError(path, text);
}

/// Open as long as LevelDB's cache of tables has it (`max_open_files`).
class table_file final : public leveldb::RandomAccessFile {
public:
  table_file(std::string path, int fd) : path_{std::move(path)}, fd_{fd} {}
  ~table_file() override { ::close(fd_); }

  leveldb::Status Read(std::uint64_t offset, std::size_t n, leveldb::Slice* result, char* scratch) const override {
    std::size_t have = 0;
    while (have < n) {
      auto got = ::pread(fd_, scratch + have, n - have, static_cast<off_t>(offset + have));
      if (got < 0 && errno == EINTR)
        continue;
      if (got < 0)
        return problem(path_);
      if (got == 0)
        return leveldb::Status::Corruption(path_, "the file is too short");
      have += static_cast<std::size_t>(got);
    }
    if (!leveldb_format::is_intact({scratch, have}, offset))
      return leveldb::Status::Corruption(path_, "block checksum mismatch");
    *result = leveldb::Slice{scratch, have};
    return {};
  }

private:
  std::string path_;
  int fd_;
};

class no_file final : public leveldb::WritableFile {
public:
  leveldb::Status Append(const leveldb::Slice&) override { return {}; }
  leveldb::Status Close() override { return {}; }
  leveldb::Status Flush() override { return {}; }
  leveldb::Status Sync() override { return {}; }
};

/// LevelDB flushes a table after each block, although nothing reads it before it is synced and closed.
class buffered_table final : public leveldb::WritableFile {
public:
  explicit buffered_table(leveldb::WritableFile* file) : file_{file} {}

  leveldb::Status Append(const leveldb::Slice& data) override { return file_->Append(data); }
  leveldb::Status Close() override { return file_->Close(); }
  leveldb::Status Flush() override { return {}; }
  leveldb::Status Sync() override { return file_->Sync(); }

private:
  std::unique_ptr<leveldb::WritableFile> file_;
};

class environment final : public leveldb::EnvWrapper {
public:
  explicit environment(bool with_log) : EnvWrapper{leveldb::Env::Default()}, with_log_{with_log} {}

  leveldb::Status NewWritableFile(const std::string& path, leveldb::WritableFile** made) override {
    if (!with_log_ && path.ends_with(".log")) {
      *made = new no_file;
      return {};
    }
    auto created = EnvWrapper::NewWritableFile(path, made);
    if (created.ok() && path.ends_with(".ldb"))
      *made = new buffered_table{*made};
    return created;
  }

  leveldb::Status NewRandomAccessFile(const std::string& path, leveldb::RandomAccessFile** made) override {
    *made = nullptr;
    auto fd = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
    if (fd < 0)
      return problem(path);
    *made = new table_file{path, fd};
    return {};
  }

private:
  const bool with_log_;
};

} // namespace

leveldb::Env* table_files() {
  static environment only{true};
  return &only;
}

leveldb::Env* table_files_only() {
  static environment only{false};
  return &only;
}

} // namespace weir::records
