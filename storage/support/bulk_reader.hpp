#pragma once
// Reads files from front to back, one after the other. What the page cache has
// is taken from there. From where it lacks more than a gap, a large file is read
// with direct I/O by a thread that stays ahead of the caller: through the cache
// it would push out what other programs need. For one thread at a time.
//
// Memory: 24 MiB from the first such file on.
#include "storage/support/file.hpp"

#include <memory>

namespace weir {

class bulk_reader {
public:
  /// So many bytes must be left of a file for direct I/O.
  static constexpr std::uint64_t least_direct = 32 << 20;

  bulk_reader();
  bulk_reader(bulk_reader&&) noexcept;
  bulk_reader& operator=(bulk_reader&&) noexcept;
  ~bulk_reader();

  /// The bytes from `at` to `end` are next. `fd` is open while `read` is called, and nobody else reads with it.
  void begin(int fd, std::uint64_t at, std::uint64_t end, std::string path);
  /// Fills `into` up to the end, or as far as a file reaches that has become shorter; returns how far. errc::io.
  result<std::size_t> read(std::span<std::uint8_t> into);

  std::uint64_t position() const { return at_; }
  std::uint64_t left() const { return end_ - at_; }
  const std::string& path() const { return path_; }
  /// Whether the page cache lacked a part of this file.
  bool missed() const { return missed_; }

private:
  class ring;
  enum class way { cached, buffered, direct };

  status on_miss();

  int fd_ = -1;
  std::uint64_t at_ = 0, end_ = 0;
  std::string path_;
  way way_ = way::cached;
  bool missed_ = false;
  std::unique_ptr<ring> ring_;
};

/// Has the kernel fetch a regular file that is read soon, unless it is so large that it is read with direct I/O.
/// Returns the bytes that were asked for. What is wrong with the file is told to who reads it.
std::uint64_t prefetch_file(const std::string& path);

} // namespace weir
