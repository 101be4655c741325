#include "node/cli/store/downloads/target_check.hpp"

#include "node/cli/store/downloads/output.hpp"

#include <cerrno>
#include <climits>

#include <fcntl.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

namespace weir::cli {

namespace fs = std::filesystem;

namespace {

constexpr std::uint64_t stat_block = 512;

/// Nothing is there, and a folder for it may be missing, too. Nor is anything under a name that the disk refuses.
bool nothing_there(int number) {
  return number == ENOENT || number == EILSEQ || number == EINVAL || number == ENAMETOOLONG;
}

status check_name(const fs::path& at) {
  if (at.filename().native().size() <= NAME_MAX)
    return {};
  return fail(errc::invalid_path, "The file name is too long for this file system.", at.string(),
              std::to_string(NAME_MAX));
}

} // namespace

result<bool> target_check::folder(const fs::path& at) {
  WEIR_CHECK(check_name(at));
  struct stat there {};
  if (::lstat(at.c_str(), &there) != 0) {
    if (!nothing_there(errno))
      return os_error(errno, "The folder cannot be created", at);
    WEIR_CHECK(may_change(at.parent_path()));
    return force_; // what is new there takes no place, but can fail while others are replaced
  }
  if (S_ISDIR(there.st_mode))
    return true;
  return fail(errc::already_exists, "A file is in the way of this folder. Move it away, or choose another output path.",
              at.string());
}

status target_check::file(const fs::path& at, std::uint64_t size) {
  WEIR_CHECK(check_name(at));
  more_ += size;
  struct stat there {};
  if (::lstat(at.c_str(), &there) != 0)
    return nothing_there(errno) ? may_change(at.parent_path()) : os_error(errno, "The file cannot be created", at);
  WEIR_CHECK(check_replaceable(at));
  needs_force_ = !force_;
  if (needs_force_)
    return already_taken(at);
  WEIR_CHECK(may_change(at.parent_path()));
  if (only_own_ && there.st_uid != ::geteuid())
    return fail(errc::io, "The file belongs to another user and cannot be replaced. Choose another output path.",
                at.string());
  // Permissions of a file keep nobody from replacing it, a lock of the file system does (chattr +i).
  if (::faccessat(AT_FDCWD, at.c_str(), W_OK, AT_EACCESS | AT_SYMLINK_NOFOLLOW) != 0 && errno == EPERM)
    return os_error(EPERM, "The file is immutable; unlock it, or choose another output path", at);
  replaces_ = true;
  if (there.st_nlink == 1)
    less_ += static_cast<std::uint64_t>(there.st_blocks) * stat_block;
  return {};
}

status target_check::may_change(const fs::path& folder) {
  const auto name = folder.empty() ? fs::path{"."} : folder;
  if (name == last_)
    return {};
  struct stat there {};
  if (::stat(name.c_str(), &there) != 0)
    return nothing_there(errno) ? status{} : os_error(errno, "The folder cannot be accessed", name);
  if (::faccessat(AT_FDCWD, name.c_str(), W_OK | X_OK, AT_EACCESS) != 0)
    return os_error(errno, "The folder is not writable; change its permissions, or choose another output path", name);
  last_ = name;
  only_own_ = (there.st_mode & S_ISVTX) != 0 && ::geteuid() != 0 && there.st_uid != ::geteuid();
  return {};
}

status target_check::room(const fs::path& out) const {
  struct statvfs room {};
  if (::statvfs(out.c_str(), &room) != 0)
    return os_error(errno, "The folder cannot be read", out);
  const auto free = std::uint64_t{room.f_bavail} * room.f_frsize + less_;
  if (more_ <= free)
    return {};
  return fail(errc::disk_full, "The disk has too little free space. Free some, or choose another output path.",
              std::to_string(more_), std::to_string(free));
}

status check_target_size(std::uint64_t size, const fs::path& link) {
  if (size == 0)
    return fail(errc::invalid_path, "A symbolic link with an empty target cannot be created.", link.string());
  if (size < PATH_MAX)
    return {};
  return fail(errc::too_large, "The target of the symbolic link is too long.", link.string(),
              std::to_string(PATH_MAX - 1));
}

} // namespace weir::cli
