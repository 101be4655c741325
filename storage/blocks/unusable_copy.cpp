#include "storage/blocks/unusable_copy.hpp"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>

#include <fcntl.h>

namespace weir {

bool is_damage(const error& failure) {
  const auto names = [&failure](int number) {
    // An error keeps only the wording of strerror, and not its number.
    return failure.message.find(std::strerror(number)) != std::string::npos;
  };
  return failure.code == errc::corrupt
         || (failure.code == errc::io
             && std::ranges::none_of(std::array{EMFILE, ENFILE, ENOMEM, EAGAIN, EROFS}, names));
}

void drop_cached(int fd, std::uint64_t offset, std::uint64_t size) {
  constexpr std::uint64_t page = 64 << 10; // the largest in use; the kernel drops only whole pages
  const auto from = offset / page * page;
  ::posix_fadvise(fd, static_cast<off_t>(from), size == 0 ? 0 : static_cast<off_t>(offset + size + page - from),
                  POSIX_FADV_DONTNEED);
}

} // namespace weir
