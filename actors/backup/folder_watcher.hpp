#pragma once
// Reports changes below a folder, through inotify on a thread of its own.
#include "actors/collections/folder_sync/mount_table.hpp"
#include "storage/support/file.hpp"

#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <thread>

namespace weir::queue {

/// A file that is open for writing counts as complete once it has not changed for this long.
inline constexpr std::chrono::seconds settle_time{15};

/// How much longer a regular file counts as being written. Zero if it is closed or has settled. Linux tells only the
/// owner of a file whether it is open, so a file of another user always has to settle.
std::chrono::milliseconds time_to_settle(const std::filesystem::path& file);

class folder_watcher {
public:
  /// Calls `changed` on its thread: once when it watches the whole tree, whenever changes have been followed by half a
  /// second of quiet or have gone on for a minute, and when a file that stays open has settled. The folder may be
  /// missing or be replaced. Data folders, and what `limits` leaves out, are not watched.
  folder_watcher(std::filesystem::path root, std::function<void()> changed, bool reports_deletions = false,
                 folder_sync::folder_limits limits = {});
  folder_watcher(const folder_watcher&) = delete;
  folder_watcher& operator=(const folder_watcher&) = delete;
  ~folder_watcher();

private:
  using clock = std::chrono::steady_clock;
  struct activity {
    bool changed = false; ///< a file or folder appeared or was closed
    bool written = false; ///< a file was written to
  };

  void watch_ancestors(const std::filesystem::path& path);
  /// Renews all watches. Returns when the next file that is being written settles.
  std::optional<clock::time_point> watch_tree();
  activity read_events() const;
  /// Returns false when the watcher is stopped.
  bool wait_for_change(std::optional<clock::time_point> settled) const;
  void run();

  std::filesystem::path root_;
  std::function<void()> changed_;
  folder_sync::folder_limits limits_;
  std::uint32_t change_events_; ///< an inotify mask
  file_descriptor notifications_, stop_;
  std::set<int> folders_;                          ///< the watches of the tree
  std::map<int, std::set<std::string>> ancestors_; ///< the watches above it, with the names that lead to the root
  std::thread thread_;
};

} // namespace weir::queue
