#pragma once
// The rule that keeps the data folder of any node out of what is stored. That folder holds the seed and the keys, and
// its pieces would be paid for again on every run. A walk leaves out each data folder that it meets, and refuses to
// start inside one. The functions are inline because the client library does not link the storage library.
#include "messages/types/result.hpp"

#include <filesystem>
#include <string>

#include <fcntl.h>
#include <sys/stat.h>

namespace weir {

/// Whether the folder has the layout of data_folder.hpp, which a copy of one has too. `path` is relative to the open
/// folder `parent`. An ordinary folder costs one system call.
inline bool is_data_folder(const std::string& path, int parent = AT_FDCWD) {
  const auto has = [&](const char* name, mode_t type) {
    struct stat info {};
    return ::fstatat(parent, (path + "/" + name).c_str(), &info, 0) == 0 && (info.st_mode & S_IFMT) == type;
  };
  return has("records", S_IFDIR) && has("keys", S_IFDIR) && has("version", S_IFREG)
         && (has("blocks", S_IFDIR) || has("lock", S_IFREG));
}

/// Refuses a source that is a data folder or lies inside one, after following its links. The subfolder `backups` is
/// allowed: it has no wallet keys and no pieces, and is meant to be copied elsewhere. A missing path passes.
inline status check_outside_data_folders(const std::filesystem::path& source) {
  std::error_code missing;
  std::filesystem::path child;
  for (auto at = std::filesystem::canonical(source, missing); !at.empty(); at = at.parent_path()) {
    if (child != "backups" && is_data_folder(at.string()))
      return fail(errc::invalid_argument,
                  "The data folder of a node holds its keys, so neither it nor anything inside it is stored. To back "
                  "up a node, use the catalog or a `backup` job.",
                  source.string());
    if (!at.has_relative_path())
      break;
    child = at.filename();
  }
  return {};
}

/// The note for a data folder that a walk has left out.
inline std::string data_folder_note(const std::string& path) {
  return path + " is the data folder of a node and is left out.";
}

} // namespace weir
