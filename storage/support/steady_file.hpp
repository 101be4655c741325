#pragma once
// A file that is read once from its start to its end, and must stay meanwhile
// what it was when that began. For one thread at a time.
#include "storage/support/bulk_reader.hpp"

#include <sys/stat.h>

namespace weir {

/// Whether nothing was done to a file between two looks at it. A program that writes in place and then sets the old
/// time of modification again is known by the time of the inode's last change, which nobody can set.
bool is_unchanged(const struct stat& before, const struct stat& after);

/// Whether an open regular file yields more or fewer bytes than `info` reports, as files in /proc and /sys do.
bool has_wrong_size(int fd, const struct stat& info);

class steady_file {
public:
  /// A regular file that lies under this very name: errc::invalid_argument for
  /// everything else, and where a link is on the way to it (the descriptor is
  /// asked, so that nobody can put one there in between). errc::forbidden when
  /// it may not be read, errc::not_found, errc::io.
  static result<steady_file> open_itself(const std::filesystem::path& path);
  /// Whatever the name leads to.
  static result<steady_file> open(const std::filesystem::path& path);

  std::uint64_t size() const { return static_cast<std::uint64_t>(before_.st_size); }
  /// Of what was read.
  std::uint64_t position() const { return reader_.position(); }
  /// Whether the page cache lacked a part of that.
  bool missed() const { return reader_.missed(); }
  /// The next bytes; 0 at the end. errc::changed when the file ends earlier than it did.
  result<std::size_t> read(std::span<std::uint8_t> into);
  /// errc::changed unless `is_unchanged`.
  status unchanged() const;

private:
  static result<steady_file> open(const std::filesystem::path& path, int flags);
  error changed() const;

  file_descriptor fd_;
  std::filesystem::path path_;
  bulk_reader reader_;
  struct stat before_ {};
};

} // namespace weir
