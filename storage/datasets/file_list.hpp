#pragma once
// The list of the entries of one CAR. The scan writes it as a plan, and generation writes it again as a manifest, which
// adds each file's CID and position. A list is an immutable file named by the CID of its bytes, and is written and read
// in constant memory.
//
// A data set can also have one *path list*, in the same format. It has the paths that no CAR has under their name:
// files whose bytes were stored under another one, folders and links that came with them, and the paths that were
// dropped.
#include "messages/types/cid.hpp"
#include "storage/hash/digest.hpp"
#include "storage/support/file.hpp"

#include <filesystem>
#include <functional>
#include <memory>
#include <optional>

namespace weir::datasets {

inline constexpr std::size_t max_path_size = 4096; ///< bytes, below the source
inline constexpr std::size_t max_path_depth = 255;

/// Returns whether a walk leaves the path out, with all that is below it.
using path_exclusion = std::function<bool(std::string_view path, bool is_folder)>;

enum class entry_kind : std::uint8_t { file, folder, symlink };

/// The attributes that a data set keeps in its index.
struct preserved_attributes {
  bool mode = false, mtime = false;
};

struct list_entry {
  entry_kind kind = entry_kind::file;
  std::string path;                     ///< below the source, with "/" between names; see name_escape.hpp
  std::uint64_t size = 0;               ///< of the whole file
  std::int64_t mtime = 0, ctime = 0;    ///< nanoseconds; the `ctime` of a remote object is a hash of its ETag
  std::uint64_t offset = 0, length = 0; ///< the part of the file that this CAR holds
  std::string target{};                 ///< of a symbolic link

  cid node{};                                   ///< root of the part's DAG, once it is stored
  std::uint64_t car_offset = 0, car_length = 0; ///< the frames of that DAG

  std::uint32_t mode = 0; ///< `st_mode` if the data set preserves modes, else 0

  cid stored_in{};         ///< the root of the CAR that has these bytes already; never in a manifest
  std::string stored_as{}; ///< their path in that CAR
  bool dropped = false;    ///< in a path list: the path has left the index

  /// Other bytes were stored under this path with the same size and mtime, so only `ctime` tells the versions apart.
  bool is_known_by_ctime = false;

  /// Ignores `ctime` where it can, because that also changes with the permissions, the owner and the number of links.
  bool same_version(const list_entry& other) const {
    return size == other.size && mtime == other.mtime
           && (ctime == other.ctime || (!is_known_by_ctime && !other.is_known_by_ctime));
  }
  friend bool operator==(const list_entry&, const list_entry&) = default;
};

/// The order of a depth-first walk with sorted names: negative when `a` comes first.
int compare_paths(std::string_view a, std::string_view b);
/// Whether `path` is below `folder`. Every other path is below the empty one.
bool is_below(std::string_view path, std::string_view folder);
/// Empty for a top-level name.
std::string_view parent_of(std::string_view path);
std::string_view name_of(std::string_view path);
/// Joins two paths, of which the first may be empty.
std::string join_path(std::string_view folder, std::string_view name);

std::string encode_entry(const list_entry& entry);
/// errc::corrupt.
result<list_entry> decode_entry(std::string_view data);

std::filesystem::path list_path(const std::filesystem::path& folder, const cid& id);
/// Whether it is the temporary file of a `list_writer` of this process, which removes the file itself.
bool is_list_being_written(const std::filesystem::path& file);

class list_writer {
public:
  static result<std::unique_ptr<list_writer>> create(const std::filesystem::path& folder);
  list_writer(std::filesystem::path path, file_descriptor file, hash_stream hash);
  /// Deletes the file unless `finish` succeeded.
  ~list_writer();

  status add(const list_entry& entry);
  /// The list is durable under its name when this returns.
  result<cid> finish();

private:
  status flush();

  std::filesystem::path path_;
  file_descriptor file_;
  hash_stream hash_;
  std::string buffer_;
};

/// Holds no descriptor between calls, so any number of lists can be merged.
class list_reader {
public:
  /// Verifies the file against `id`. errc::not_found, errc::corrupt.
  static result<list_reader> open(const std::filesystem::path& folder, const cid& id);

  /// Nothing after the last entry.
  result<std::optional<list_entry>> next();

private:
  status refill();

  std::filesystem::path path_;
  std::uint64_t size_ = 0, read_ = 0;
  bytes buffer_;
  std::size_t used_ = 0;
};

} // namespace weir::datasets
