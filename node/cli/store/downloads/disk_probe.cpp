#include "node/cli/store/downloads/disk_probe.hpp"

#include "node/cli/store/downloads/output.hpp"

#include <cerrno>

#include <sys/stat.h>
#include <unistd.h>

namespace weir::cli {

namespace disk_probes {

struct name_trial {
  int create_error = 0;
  bool finds_other = false;
};

/// Creates `name`, looks `other` up, and removes everything again.
std::optional<name_trial> try_name(const std::filesystem::path& folder, const std::string& name,
                                   const std::string& other) {
  const auto path = folder / unfinished_name();
  if (::mkdir(path.c_str(), 0700) != 0)
    return std::nullopt;
  std::optional<name_trial> found;
  if (const auto scratch = open_descriptor(path, O_RDONLY | O_DIRECTORY | O_NOFOLLOW)) {
    found = {::mkdirat(scratch->get(), name.c_str(), 0700) == 0 ? 0 : errno};
    struct stat about {};
    found->finds_other = !other.empty() && ::fstatat(scratch->get(), other.c_str(), &about, AT_SYMLINK_NOFOLLOW) == 0;
    if (found->create_error == 0)
      ::unlinkat(scratch->get(), name.c_str(), AT_REMOVEDIR);
  }
  ::rmdir(path.c_str());
  return found;
}

} // namespace disk_probes

bool refuses_name(const std::filesystem::path& folder, const std::string& name) {
  const int code = disk_probes::try_name(folder, name, {}).value_or(disk_probes::name_trial{}).create_error;
  return code == EINVAL || code == EILSEQ || code == ENAMETOOLONG || code == ENOENT || code == EPERM;
}

std::optional<bool> is_same_name(const std::filesystem::path& folder, const std::string& first,
                                 const std::string& second) {
  const auto found = disk_probes::try_name(folder, first, second);
  return found && found->create_error == 0 ? std::optional{found->finds_other} : std::nullopt;
}

status check_disk_takes_files(const std::filesystem::path& folder, dev_t device) {
  if (struct stat about{}; ::stat(folder.c_str(), &about) != 0 || about.st_dev != device)
    return fail(errc::io, "The output folder or its disk is gone. Connect it, and repeat the command with --continue.",
                folder.string());
  const auto path = folder / unfinished_name();
  const file_descriptor file{::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600)};
  if (!file) // its subfolders may be writable although it is not
    return errno == EACCES || errno == EPERM ? status{} : os_error(errno, "The disk takes no more files", folder);
  auto written = write_all(file.get(), bytes(4096, 1), folder);
  ::unlink(path.c_str());
  return written;
}

} // namespace weir::cli
