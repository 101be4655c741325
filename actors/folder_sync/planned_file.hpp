#pragma once
// A file, link or folder that a sync stores, and the reading of one that may be in use.
#include "storage/support/file.hpp"

#include <functional>
#include <optional>

#include <sys/stat.h>

namespace weir::folder_sync {

/// The entry's header with the change time and inode of its file.
inline constexpr std::string_view change_stamp_header = "x-amz-meta-weir-change";

enum class file_kind : std::uint8_t { file, link, folder };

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
  std::string source{}, source_etag{}, content_type{};
  listed_place place{};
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
  /// Updates the size, the times and the mode of `f`. It follows no link at the end of the path.
  static result<live_reader> open(planned_file& f);

  bool at_end() const { return position_ == size_; }
  /// errc::changed if the file has become shorter.
  result<bytes> read(std::uint64_t max);
  /// Returns whether the file has grown, and then reads it again to compare. errc::changed for any other change.
  result<bool> finish() const;

private:
  result<bytes> read_range(std::uint64_t offset, std::uint64_t size) const;

  file_descriptor fd_; ///< none for a link or a folder
  std::string disk_path_, target_;
  struct stat opened_ {};
  std::uint64_t size_ = 0, position_ = 0;
  std::vector<std::pair<std::size_t, std::size_t>> reads_; ///< the size and the hash of each
};

/// The CID that an upload would get. `is_cancelled` may be null.
result<std::string> cid_of(planned_file f, const std::function<bool()>& is_cancelled);

} // namespace weir::folder_sync
