#pragma once
// A machine whose page cache has only the beginning of each file, or nothing; counts how the rest is read.
#include "storage/support/file_system.hpp"

#include <algorithm>
#include <atomic>
#include <cerrno>

#include <fcntl.h>

namespace weir::test {

struct cold_file_system : file_system {
  std::uint64_t cached = 0;                          ///< bytes at the beginning of each file
  std::atomic<std::uint64_t> direct{0}, buffered{0}; ///< bytes that came from the disk

  static bool is_direct(int fd) { return (::fcntl(fd, F_GETFL) & O_DIRECT) != 0; }

  ssize_t pread_cached(int fd, void* data, std::size_t size, std::uint64_t offset) override {
    errno = EAGAIN;
    return offset >= cached ? -1 : file_system::pread(fd, data, std::min<std::uint64_t>(size, cached - offset), offset);
  }
  ssize_t pread(int fd, void* data, std::size_t size, std::uint64_t offset) override {
    const auto got = file_system::pread(fd, data, size, offset);
    (is_direct(fd) ? direct : buffered) += static_cast<std::uint64_t>(std::max<ssize_t>(got, 0));
    return got;
  }
};

} // namespace weir::test
