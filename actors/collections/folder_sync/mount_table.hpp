#pragma once
// The file systems that are mounted below a folder, and the folders that a sync leaves out without a pattern.
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace weir::folder_sync {

/// Why a path is worth a note, although it is no failure.
enum class remark : std::uint8_t {
  data_folder,
  vault,
  own_mount,
  other_file_system,
  snapshot,
  cache,
  special_file,
  skipped_link,
  dropped_attributes,
  outside_link,
  unmatched_exclude,
  postponed,
  grown,
  busy
};

/// What a sync leaves out besides data folders and the mounts of `weir mount`.
struct folder_limits {
  bool exclude_caches = false, one_file_system = false;
};

/// Its paths are relative to the folder, and end with a slash.
class mount_table {
public:
  /// Reads the kernel's list. It sends no request to a mounted file system, whose server may not answer.
  mount_table(std::string source, folder_limits limits);

  /// Why a walk must not touch this path, if it is a mount point that is left out.
  std::optional<remark> left_out(const std::string& inside) const;
  /// Adds a folder that has another device than its parent, if it was mounted after the list was read. A Btrfs
  /// subvolume has a device of its own too, and is no mount point.
  void note_device_change(const std::string& inside);

  /// The mount points that a walk enters.
  std::vector<std::string> entered() const;
  /// The mount points that it leaves out, without those below them.
  std::vector<std::string> skipped() const;
  bool contains(const std::string& inside) const { return mounts_.contains(inside); }
  /// Whether the symbolic link at `inside`, which has no slash at its end, leads to a folder outside the source. A
  /// target on another network or FUSE file system counts as one without being examined.
  bool leads_to_outside_folder(const std::string& inside, const std::string& target) const;

private:
  bool read();
  bool is_below_skipped(const std::string& inside) const;

  std::string source_;
  std::string top_;                 ///< the canonical path of the source, with a slash at its end
  std::vector<std::string> served_; ///< the absolute mount points that depend on a server, except above the source
  folder_limits limits_;
  std::map<std::string, std::optional<remark>> mounts_; ///< with the reason for leaving each out
};

/// Whether the folder is named `.cache`, or has a CACHEDIR.TAG with the standard signature.
bool is_cache_folder(const std::string& path);

/// The note for a data folder or a mount point that a walk has left out.
std::string left_out_note(remark why, const std::string& path);

} // namespace weir::folder_sync
