#pragma once
// A stored file or folder, whatever kind of object holds it. `get`, `retrieve`, `cat` and `verify` read through it.
#include "node/cli/client.hpp"
#include "storage/unixfs/data.hpp"

namespace weir::cli {

enum class entry_type : std::uint8_t { file, folder, link };

struct tree_entry {
  std::string path; ///< below the top, in the bytes that a file system gets; empty for the top
  entry_type type = entry_type::file;
  std::optional<std::uint64_t> size{};
  unixfs::attributes attributes{};
  std::string source{};                ///< what `read` asks for
  std::string name{};                  ///< of the top
  std::optional<std::string> target{}; ///< of a link, if the listing has it; otherwise its bytes are the target
  std::string cid{}, md5{};            ///< of a file, where they are known
  std::string verdict{};               ///< if the entry has one of its own
  bool is_unixfs = true;               ///< false: the bytes are those of one IPLD block
  bool has_default_cid = false;        ///< `cid` is the one that an upload of the bytes gets by default
  status problem{};                    ///< why the entry cannot be used; only `path` is then set
  std::string batch_name{};            ///< what `file_batch` asks for; empty if the file needs a request of its own
  std::optional<bytes> prefetched{};   ///< the whole file, for which `read` is then not called
  std::string extra{};                 ///< the text of `extra_attributes`
  std::string chunker{};               ///< that has given `cid`; empty for the default
  std::string local_path{};            ///< below the output folder, once a download has chosen it
};

/// A range of a file, with the CID that an upload of these bytes gets by default.
struct file_part {
  std::uint64_t length = 0;
  std::string cid;
};

/// Passes bytes to a sink.
using byte_feed = std::function<status(const byte_sink&)>;

/// Every call takes the client of the calling thread. `read` may run on several threads.
class stored_tree {
public:
  /// Returns whether the entries of a folder are wanted. A tree may visit them in any case.
  using visitor = std::function<result<bool>(const tree_entry&)>;
  virtual ~stored_tree() = default;

  virtual result<tree_entry> top(client& node) = 0;
  /// Visits everything below the top. A folder comes before its entries.
  virtual status walk(client& node, const visitor& visit) = 0;
  /// The range is inside the file. The sink may get the bytes after the range too.
  virtual status read(client& node, const tree_entry& file, std::uint64_t offset, std::uint64_t length,
                      const byte_sink& sink) = 0;
  /// The consecutive parts of a file that has no `cid`. Empty if they are not known.
  virtual result<std::vector<file_part>> parts_of(const tree_entry& /* file */) { return std::vector<file_part>{}; }
  /// A text that changes whenever the file's bytes do. If it is empty, an unfinished download is not kept.
  virtual std::string version_of(const tree_entry& file) { return file.cid; }
  /// Fails if nothing more can be read, because the node is gone.
  virtual status check_reachable(client& node) = 0;
  /// The data set in which `batch_name` is a path, if there is one.
  virtual std::string batch_dataset() const { return {}; }
};

/// Whether the error concerns one path, so that the others may still be read.
inline bool concerns_one_path(const error& e) {
  return e.code == errc::unreachable || e.code == errc::not_found || e.code == errc::corrupt || e.code == errc::timeout;
}

} // namespace weir::cli
