#pragma once
// Writes a UnixFS file or folder as a tar archive, part by part. Memory: one leaf, one page of each open folder, and a
// hash of each symlink's path.
//
// Names come from untrusted DAGs. An entry that would be extracted outside the top folder, or through a symlink of the
// archive, ends the archive with errc::malformed.
#include "storage/export/folder_cursor.hpp"
#include "storage/unixfs/file_reader.hpp"

#include <unordered_set>

namespace weir {

class tar_stream {
public:
  /// `name` is the single name of the top entry. Entries without a time get `default_time`, in Unix seconds.
  /// `source` outlives the stream.
  tar_stream(block_source& source, cid root, std::string name, std::int64_t default_time)
      : source_{source}, root_{std::move(root)}, name_{std::move(name)}, default_time_{default_time} {}

  /// Appends to `out` until it has `size` bytes or the archive ends. After an error of the source it can be called
  /// again, and continues. Also fails with the errors of `unixfs::tree_reader`.
  status append(bytes& out, std::size_t size);
  bool done() const { return done_; }

private:
  struct open_folder {
    std::string path;
    folder_cursor entries;
  };

  status append_next(bytes& out, std::size_t size);
  status append_entry(bytes& out, const cid& id, const std::string& path);
  result<std::string> entry_path(std::string folder, std::string_view name) const;

  block_source& source_;
  cid root_;
  std::string name_;
  std::int64_t default_time_;
  std::vector<open_folder> folders_;
  std::unique_ptr<unixfs::file_reader> file_;
  std::unordered_set<std::size_t> symlinks_;
  std::uint64_t entries_ = 0;
  bool done_ = false;
};

} // namespace weir
