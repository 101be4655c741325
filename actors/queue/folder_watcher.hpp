#pragma once
// Reports changes below a folder, through inotify on a thread of its own.
#include "storage/support/file.hpp"

#include <functional>
#include <thread>

namespace weir::queue {

class folder_watcher {
public:
  /// Calls `changed` on its thread: once when it watches the whole tree, and then whenever changes have been followed
  /// by half a second of quiet, or have gone on for a minute.
  folder_watcher(std::filesystem::path root, std::function<void()> changed);
  folder_watcher(const folder_watcher&) = delete;
  folder_watcher& operator=(const folder_watcher&) = delete;
  ~folder_watcher();

private:
  void watch_tree() const;
  void run() const;

  std::filesystem::path root_;
  std::function<void()> changed_;
  file_descriptor notifications_, stop_;
  std::thread thread_;
};

} // namespace weir::queue
