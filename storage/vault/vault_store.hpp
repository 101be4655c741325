#pragma once
// The files of a vault, in a folder or below an S3 prefix. A name is relative to the vault, as in "pieces/CID".
#include "messages/types/bytes.hpp"
#include "messages/types/result.hpp"

#include <atomic>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>

namespace weir::vaults {

/// Passes the bytes of a file to the sink, in order.
using file_producer = std::function<status(const std::function<status(bytes_view)>& sink)>;

/// The sizes of files, by their names within a folder.
using file_sizes = std::map<std::string, std::uint64_t>;

/// What the system knows of a vault's folder without reading the disk. A bucket has the defaults.
struct place_state {
  std::uint64_t device = 0;            ///< differs between the file systems that are mounted now; 0 without the folder
  std::uint64_t volume = 0, inode = 0; ///< tell the folder from another that takes its place later
  std::int64_t mark_stamp = 1;         ///< changes with the mark; 0 without one
  std::uint64_t free = UINT64_MAX, capacity = 0;

  bool has_mark() const { return mark_stamp != 0; }
  bool is_same_folder(const place_state& other) const {
    return volume == other.volume && inode == other.inode && mark_stamp == other.mark_stamp;
  }
};

/// Whether a server has refused a read, which says nothing about the file.
inline bool is_refusal(const error& e) {
  return e.code == errc::protocol;
}

/// Thread-safe. Every call blocks. errc::unreachable if the place does not answer.
class vault_store {
public:
  virtual ~vault_store() = default;

  /// The files that are directly in the folder, which is empty for the top. A missing folder has none.
  virtual result<file_sizes> list(const std::string& folder) = 0;
  /// Fills `out`. errc::not_found for a missing file, and errc::corrupt for one that is too short. See also
  /// `is_refusal`.
  virtual status read(const std::string& name, std::uint64_t offset, std::span<std::uint8_t> out) = 0;
  /// The file gets its name only when it is complete and durable. An error of `produce` is returned unchanged.
  virtual status write(const std::string& name, const file_producer& produce) = 0;
  /// Succeeds for a missing file.
  virtual status remove(const std::string& name) = 0;
  /// Creates the subfolders, and deletes what interrupted writes have left. Nothing else creates a folder, so a write
  /// to an empty mount point fails.
  virtual status prepare() = 0;
  /// It does not wake a sleeping disk.
  virtual result<place_state> probe() { return place_state{}; }
  /// Makes the next read of the file come from the medium.
  virtual status evict(const std::string& /* name */) { return {}; }

  /// Writes, reads and deletes a small file in a bucket. Returns sentences on what the bucket protects against, and
  /// whether deletions free room.
  virtual result<std::string> examine() { return std::string{}; }
  /// Whether a listed file is served from a version that was deleted or overwritten (see `earlier_versions`).
  virtual bool is_earlier_version(const std::string& /* name */) { return false; }
  /// For a reader that has found a file damaged: serves another version from now on, and returns its size. After the
  /// last one it returns nothing, and serves the first again.
  virtual std::optional<std::uint64_t> next_version(const std::string& /* name */) { return std::nullopt; }
};

/// Touches nothing. The store needs no links, modes or atomic replacement, which exFAT and SMB lack. A call that
/// hangs is given up after a minute, or once `stopping` is set.
std::shared_ptr<vault_store> open_folder_vault(const std::filesystem::path& folder,
                                               std::shared_ptr<const std::atomic<bool>> stopping = nullptr);

/// Whether the folder has the layout of a vault. An ordinary folder costs one system call.
bool is_vault_folder(const std::string& path);

} // namespace weir::vaults
