#include "node/cli/store/offline/input.hpp"

#include "storage/support/bulk_reader.hpp"

#include <algorithm>
#include <cerrno>

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

namespace weir::cli {

result<std::size_t> read_some(int fd, std::span<std::uint8_t> into, const std::string& path) {
  for (;;) {
    auto n = ::read(fd, into.data(), into.size());
    if (n >= 0)
      return static_cast<std::size_t>(n);
    if (errno != EINTR)
      return os_error(errno, "The file cannot be read", path);
  }
}

status each_part(const std::string& path, const std::function<status(bytes_view)>& take) {
  file_descriptor file;
  if (path != "-") {
    WEIR_TRY(file, open_descriptor(path, O_RDONLY));
  }
  bulk_reader large;
  if (struct stat info; file && ::fstat(file.get(), &info) == 0 && S_ISREG(info.st_mode)
                        && static_cast<std::uint64_t>(info.st_size) >= bulk_reader::least_direct)
    large.begin(file.get(), 0, static_cast<std::uint64_t>(info.st_size), path);
  const bool is_large = large.left() > 0;
  bytes buffer(1 << 20);
  for (;;) {
    WEIR_TRY(auto n, is_large ? large.read(buffer) : read_some(file ? file.get() : STDIN_FILENO, buffer, path));
    if (n == 0)
      return {};
    WEIR_CHECK(take(bytes_view{buffer}.first(n)));
  }
}

} // namespace weir::cli
