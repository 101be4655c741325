#include "storage/support/live_file.hpp"

#include "storage/support/steady_file.hpp"

namespace weir {

result<file_change> find_file_change(int fd, const struct stat& opened,
                                     const std::function<result<bool>()>& reads_the_same) {
  struct stat now {};
  if (::fstat(fd, &now) == 0 && is_unchanged(opened, now))
    return file_change::none;
  // Deleting or replacing a file changes only its change time, and the bytes that were read are whole.
  if (now.st_nlink == 0 && now.st_size == opened.st_size && now.st_mtim.tv_sec == opened.st_mtim.tv_sec
      && now.st_mtim.tv_nsec == opened.st_mtim.tv_nsec)
    return file_change::none;
  // An append sets the times before the size, so the size may still be the old one.
  if (now.st_size < opened.st_size)
    return file_change::rewritten;
  WEIR_TRY(const bool is_same, reads_the_same());
  return is_same && ::fstat(fd, &now) == 0 && now.st_size > opened.st_size ? file_change::grown
                                                                           : file_change::rewritten;
}

} // namespace weir
