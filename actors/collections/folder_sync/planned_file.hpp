#pragma once
// A file, link or folder that a sync stores, and the reading of one that may be in use.
#include "storage/support/file.hpp"
#include "storage/support/live_file.hpp"

#include <functional>
#include <optional>

#include <sys/stat.h>

namespace weir::folder_sync {

/// The entry's header with the change time and inode of its file.
inline constexpr std::string_view change_stamp_header = "x-amz-meta-weir-change";
/// The change stamp of a busy version: its file was rewritten while it was read, so its bytes may be inconsistent.
inline constexpr std::string_view busy_stamp = "busy";

/// A run remembers so many files with several names. It reads others once for each name.
inline constexpr std::size_t max_hard_links = 100'000;

enum class file_kind : std::uint8_t { file, link, folder };
using weir::file_change;

/// Where a path was listed.
struct listed_place {
  std::size_t source_size = 0; ///< the length of the source's path, with which the path on the disk starts
  dev_t device = 0;            ///< of its folder
};

struct planned_file {
  file_kind kind = file_kind::file;
  std::string disk_path;
  std::string path; ///< in the collection; that of a folder ends with a slash
  std::uint64_t size = 0;
  std::string target{}; ///< of a link
  std::string mtime{};
  // These are unset for a node that cannot store them.
  std::optional<std::uint32_t> mode{};
  std::string change_stamp{}, attributes{};
  bool is_parent = false;    ///< a folder with entries, which the totals do not count
  bool displaces = false;    ///< the collection has a file where this path needs a folder, or the reverse
  bool is_restamped = false; ///< only its change stamp is new
  // An entry that has the same bytes, if there is one. It is at `path` if only the metadata has changed.
  std::string source{}, source_etag{}, source_version{}, content_type{};
  listed_place place{};
  std::string cid{};                      ///< set if planning has hashed it
  std::string chunker{};                  ///< of the stored file that `cid` is compared with
  bool needs_upload = false;              ///< it must not be copied from another entry
  bool stores_busy = false;               ///< its second read counts even if the file is rewritten meanwhile
  bool is_retry = false;                  ///< it was rewritten during its first read
  file_change change = file_change::none; ///< during its last read
  std::string hard_link{};                ///< is the same for the names of one version of a file; empty if it has one

  /// Whether its bytes come from an entry at another path.
  bool is_copy() const { return !source.empty() && source != path; }
  bool accepts_rewrite() const { return stores_busy && is_retry; }
};

listed_place place_in(const std::string& source, const struct stat& folder);
/// Whether reading a path has failed because it was deleted or moved after it was listed, which is no failure. It is
/// false if the source itself is gone, or the disk that had the path.
bool has_vanished(const std::string& disk_path, const listed_place& place, const error& why);

std::string mtime_of(const struct stat& about);
std::string change_stamp_of(const struct stat& about);
/// The error with the path as its value.
error failure_of(const std::string& disk_path, const error& why);

/// Reads the bytes of an entry. A file is read up to the length that it had when it was opened.
class live_reader {
public:
  /// Updates the size, the times and the mode of `f`, which outlives it. It follows no link at the end of the path.
  static result<live_reader> open(planned_file& f);

  std::uint64_t position() const { return position_; }
  bool at_end() const { return position_ == file_->size; }
  /// The read that reaches the end sets the file's `change`. A file that was rewritten or has become shorter is
  /// errc::changed, unless it `accepts_rewrite`: it then gets the size that was read, and `busy_stamp`.
  result<bytes> read(std::uint64_t max);

private:
  result<bytes> read_range(std::uint64_t offset, std::uint64_t size) const;
  result<file_change> find_change() const;

  planned_file* file_ = nullptr;
  file_descriptor fd_; ///< none for a link or a folder
  struct stat opened_ {};
  std::uint64_t position_ = 0;
  std::vector<std::pair<std::size_t, std::size_t>> reads_; ///< the size and the hash of each
};

/// Returns true, once, if a file that `stores_busy` has failed because it was rewritten. The caller reads it again at
/// once, so that related files such as a database and its log are still read in their order.
bool take_retry(planned_file& f, const status& outcome);
/// Reads a whole file, with that retry. Returns nothing if it now has more than `max_size` bytes.
result<std::optional<bytes>> read_small_file(planned_file& f, std::uint64_t max_size);

/// The CID that an upload with `f.chunker` would get. `is_cancelled` may be null.
result<std::string> cid_of(planned_file f, const std::function<bool()>& is_cancelled);

} // namespace weir::folder_sync
