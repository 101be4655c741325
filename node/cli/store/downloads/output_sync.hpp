#pragma once
// Makes everything that a command has restored durable, with one sync for each file system. A sync for each file would
// take longer than the download of small files.
#include "node/cli/store/downloads/output.hpp"

#include <map>
#include <mutex>

namespace weir::cli {

/// Any thread.
class output_sync {
public:
  /// Notes the file system of a folder. Call it before writing there, because a sync reports only later write errors.
  void add(const output_path& folder);
  /// Syncs the file systems, also after a failure, because the other files stay. Returns the error of `written`, or
  /// else that of a sync.
  status finish(const status& written = {});

private:
  struct file_system {
    std::filesystem::path path;
    file_descriptor open;
  };

  std::mutex mutex_;
  std::map<dev_t, file_system> file_systems_;
};

} // namespace weir::cli
