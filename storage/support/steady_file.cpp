#include "storage/support/steady_file.hpp"

#include <cerrno>

#include <fcntl.h>
#include <unistd.h>

namespace weir {

namespace fs = std::filesystem;

namespace {

error unreadable(int number, const fs::path& path) {
  if (number == EACCES || number == EPERM)
    return fail(errc::forbidden, "Permission to read the file was denied.", path.string());
  if (number == ELOOP)
    return fail(errc::invalid_argument, "The path is a symbolic link. Give the path of its target.", path.string());
  return os_error(number, "The file cannot be read", path);
}

/// The name under which the descriptor's file was opened, without links.
fs::path name_of(int fd) {
  std::error_code code;
  return fs::read_symlink("/proc/self/fd/" + std::to_string(fd), code);
}

} // namespace

bool is_unchanged(const struct stat& before, const struct stat& after) {
  const auto same = [](const timespec& a, const timespec& b) { return a.tv_sec == b.tv_sec && a.tv_nsec == b.tv_nsec; };
  return before.st_size == after.st_size && same(before.st_mtim, after.st_mtim) && same(before.st_ctim, after.st_ctim);
}

bool has_wrong_size(int fd, const struct stat& info) {
  if (info.st_blocks != 0) // such files occupy no storage
    return false;
  // From the last byte on, a file of the reported size yields that byte alone.
  const off_t expected = info.st_size > 0 ? 1 : 0;
  char probe[2];
  if (::pread(fd, probe, sizeof probe, info.st_size - expected) == expected)
    return false;
  struct stat now {};
  return ::fstat(fd, &now) == 0 && is_unchanged(info, now); // otherwise it is being written, which the reader reports
}

result<steady_file> steady_file::open(const fs::path& path, int flags) {
  steady_file out;
  // Not to wait for a pipe; nothing to regular files.
  out.fd_ = file_descriptor{::open(path.c_str(), O_RDONLY | O_CLOEXEC | O_NONBLOCK | flags)};
  if (!out.fd_ || ::fstat(out.fd_.get(), &out.before_) != 0)
    return unreadable(errno, path);
  if (!S_ISREG(out.before_.st_mode))
    return fail(errc::invalid_argument, "The path is not a regular file.", path.string());
  if (has_wrong_size(out.fd_.get(), out.before_))
    return fail(errc::unsupported, "The file does not report its real size. Copy it and add the copy.", path.string());
  out.path_ = path;
  out.reader_.begin(out.fd_.get(), 0, out.size(), path);
  return out;
}

result<steady_file> steady_file::open(const fs::path& path) {
  return open(path, 0);
}

result<steady_file> steady_file::open_itself(const fs::path& path) {
  WEIR_TRY(auto out, open(path, O_NOFOLLOW));
  if (name_of(out.fd_.get()) != path)
    return fail(errc::invalid_argument, "The path contains a symbolic link. Give the resolved path.", path.string());
  return out;
}

result<std::size_t> steady_file::read(std::span<std::uint8_t> into) {
  WEIR_TRY(auto got, reader_.read(into));
  if (got < into.size() && reader_.left() > 0)
    return changed();
  return got;
}

status steady_file::unchanged() const {
  struct stat now {};
  if (::fstat(fd_.get(), &now) != 0)
    return unreadable(errno, path_);
  return is_unchanged(before_, now) ? status{} : status{changed()};
}

error steady_file::changed() const {
  return fail(errc::changed, "The file changed while it was being read, so nothing was added. Add it again.",
              path_.string());
}

} // namespace weir
