#include "node/cli/store/downloads/output_sync.hpp"

#include <sys/stat.h>
#include <unistd.h>

namespace weir::cli {

void output_sync::add(const output_path& folder) {
  const auto name = folder.path.empty() ? "." : folder.name();
  struct stat found {};
  if (::fstatat(folder.folder, name.c_str(), &found, 0) != 0)
    return; // nothing can be written there either
  const std::lock_guard lock{mutex_};
  if (auto& disk = file_systems_[found.st_dev]; !disk.open)
    disk = {folder.path, file_descriptor{::openat(folder.folder, name.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC)}};
}

status output_sync::finish(const status& written) {
  const std::lock_guard lock{mutex_};
  auto outcome = written;
  for (const auto& [device, disk] : std::exchange(file_systems_, {})) {
    if (!disk.open) { // the folder may be written, but not read
      ::sync();
    } else if (const auto synced = sync_file_system(disk.open.get(), disk.path); !synced && outcome) {
      auto e = synced.error();
      e.message += " The files may be incomplete. Check the disk, and repeat the command with --force.";
      outcome = std::move(e);
    }
  }
  return outcome;
}

} // namespace weir::cli
