#pragma once
// Files and folders of this machine into a sink of blocks, each byte read
// once. Folders in the order of their names; inside them symlinks are stored,
// not followed, and sockets, devices and pipes are refused.
//
// A file that changes while it is read is errc::changed, with its path: never
// half of the old and half of the new. Large files are read by a `bulk_reader`;
// the others that are not in memory are fetched side by side before their turn
// (`file_prefetcher`).
//
// Memory: sixteen chunks, 24 MiB for direct I/O, and about 300 bytes for each
// name in the folders on the way to the present file.
#include "storage/import/ignore_rules.hpp"
#include "storage/import/leaf_places.hpp"
#include "storage/unixfs/directory_builder.hpp"

#include <functional>
#include <optional>

#include <sys/stat.h>

namespace weir {

struct import_progress {
  std::uint64_t files = 0, bytes = 0;
};

/// What an interrupted import knew of a file, and what this one learns: leaves
/// that need not be read and hashed again. Called on the thread of the import.
class leaf_memory {
public:
  virtual ~leaf_memory() = default;
  /// The leaf that begins at byte `at` of this file, if it is known and the sink has it.
  virtual result<std::optional<unixfs::child>> recall(const std::string& file, const struct stat& info,
                                                      std::uint64_t at) = 0;
  /// The leaves that are learnt next are of this file, from byte `at` on.
  virtual void begin(const std::string& file, const struct stat& info, std::uint64_t at) = 0;
  virtual void learn(const unixfs::child& leaf) = 0;
};

struct tree_import_options {
  unixfs::profile how = unixfs::unixfs_v1_2025();
  bool hidden = false;        ///< names that begin with a dot, below the source itself
  ignore_rules excluded = {}; ///< paths below the source; `measure_tree` and a resumed piece set do not heed them
  bool keep_mode = false, keep_mtime = false;
  unixfs::directory_limits limits;
  /// Asked after every file and every few MiB; its error stops and is returned.
  std::function<status(const import_progress&)> go_on;
  /// A folder or file that is passed over wherever it is found, by device and inode: where the output goes.
  std::optional<std::pair<dev_t, ino_t>> not_this;
  std::function<void(const std::string& path)> on_passed_over; ///< called where `not_this` is found
  leaf_memory* memory = nullptr;                               ///< outlives the import
  leaf_places* places = nullptr;                               ///< of the sink, if it has any
  /// Gets a sentence for each data folder of a node and each snapshot below the source, which are always left out.
  std::function<void(const std::string& note)> on_left_out{};
};

/// `source` is a file, a folder, a pipe or a symlink to one of them. errc::not_found, errc::io,
/// errc::changed, errc::unsupported, those of UnixFS and of the sink.
result<unixfs::imported> import_tree(const std::filesystem::path& source, block_sink& sink,
                                     const tree_import_options& options = {});

/// Bytes that an import would read, for a progress: each file is looked at, which costs a tenth of importing a small
/// one. What cannot be looked at does not count, and is the import's to tell.
std::uint64_t measure_tree(const std::filesystem::path& source, const tree_import_options& options);
/// Files and links that it would leave out because they, or their folders, are hidden. Only folders are read.
std::uint64_t count_left_out(const std::filesystem::path& source, const tree_import_options& options);

/// One file out of a pipe or a socket, as it comes.
result<unixfs::imported> import_stream(int fd, block_sink& sink, const tree_import_options& options = {},
                                       const std::string& name = "-", const unixfs::attributes& attr = {});

} // namespace weir
