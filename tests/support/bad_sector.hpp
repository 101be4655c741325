#pragma once
// Makes the reads of one byte of a file fail, for as long as it lives. A write over that byte heals it.
#include "storage/support/file_system.hpp"

#include <cerrno>
#include <filesystem>
#include <fstream>
#include <limits>
#include <string>

#include <sys/stat.h>

namespace weir::test {

class bad_sector : public file_system {
public:
  /// The byte is the middle of the first occurrence of `data`. An error number of 0 flips a bit instead.
  bad_sector(const std::filesystem::path& file, std::string_view data, int number = EIO) : number_{number} {
    std::ifstream in{file, std::ios::binary};
    offset_ = std::string{std::istreambuf_iterator<char>{in}, {}}.find(data) + data.size() / 2;
    ::stat(file.c_str(), &file_);
  }

  int reads_left = std::numeric_limits<int>::max(); ///< that fail
  int failed_reads = 0;

  ssize_t pread(int fd, void* data, std::size_t size, std::uint64_t offset) override {
    const auto got = file_system::pread(fd, data, size, offset);
    if (got <= 0 || !covers(fd, offset, static_cast<std::size_t>(got)))
      return got;
    --reads_left;
    ++failed_reads;
    if (number_ == 0) {
      static_cast<char*>(data)[offset_ - offset] ^= 1;
      return got;
    }
    errno = number_;
    return -1;
  }

  ssize_t pread_cached(int /* fd */, void* /* data */, std::size_t /* size */, std::uint64_t /* offset */) override {
    errno = EAGAIN;
    return -1;
  }

  ssize_t pwrite(int fd, const void* data, std::size_t size, std::uint64_t offset) override {
    if (covers(fd, offset, size))
      reads_left = 0;
    return file_system::pwrite(fd, data, size, offset);
  }

private:
  bool covers(int fd, std::uint64_t offset, std::size_t size) const {
    struct stat other {};
    return reads_left > 0 && ::fstat(fd, &other) == 0 && other.st_ino == file_.st_ino && other.st_dev == file_.st_dev
           && offset <= offset_ && offset_ < offset + size;
  }

  struct stat file_ {};
  std::uint64_t offset_ = 0;
  int number_;
  file_system_scope scope_{*this};
};

} // namespace weir::test
