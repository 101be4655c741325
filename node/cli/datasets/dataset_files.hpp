#pragma once
// Where the command line reads the files of a data set from. Everything that is returned has been verified.
#include "node/cli/context.hpp"
#include "node/cli/store/downloads/stored_tree.hpp"
#include "storage/unixfs/data.hpp"

#include <filesystem>

namespace weir::cli {

class output_sync;

struct dataset_file {
  std::string path; ///< inside the data set, with escaped names
  std::string type; ///< file, dir or symlink
  std::uint64_t size = 0;
  std::string target; ///< of a symbolic link, escaped too
  unixfs::attributes attributes{};
  std::string verdict{}; ///< if the node was asked for it
};

/// For one thread at a time.
class dataset_files {
public:
  using visitor = std::function<status(const dataset_file&)>;
  virtual ~dataset_files() = default;

  /// A copy for another thread.
  virtual std::unique_ptr<dataset_files> clone() const = 0;
  virtual result<dataset_file> find(const std::string& path) = 0;
  /// Folders come before what is in them.
  virtual status list(const std::string& folder, bool recursive, const visitor& visit) = 0;
  /// The range is inside the file.
  virtual status read(const std::string& path, std::uint64_t offset, std::uint64_t length, const byte_sink& sink) = 0;
  /// As `stored_tree::parts_of`.
  virtual result<std::vector<file_part>> parts_of(const std::string& /* path */) { return std::vector<file_part>{}; }
  /// Names the index that the files are read from. Empty if it is not known.
  virtual std::string version() { return {}; }
  /// The data set's id, if a node reads the files and may choose their source.
  virtual std::string batch_dataset() const { return {}; }
};

struct opened_dataset {
  std::unique_ptr<dataset_files> files;
  std::string name; ///< for the folder that the whole data set is written to
  std::string path; ///< what the location names inside it
};

struct written_dataset {
  std::uint64_t files = 0, bytes = 0;
};
/// Writes the whole data set to the folder `out`. If some files are missing, it writes the others and fails.
status write_dataset(context& c, dataset_files& files, const std::filesystem::path& out, output_sync& disks,
                     written_dataset& written);

/// The data set at /datasets/ID of a node. `provider` and `from` limit the sources, unless they are empty.
std::unique_ptr<dataset_files> open_node_files(const client& node, const std::string& route,
                                               const std::string& provider, const std::string& from,
                                               bool with_verdicts = false);

/// The values of --provider, which may be repeated or separated by commas.
std::vector<std::string> chosen_providers(const context& c);
/// The options that `open_dataset` uses.
std::vector<option> dataset_source_options();
/// `location` is a data set's name or id, /ipfs/INDEX, /ipns/NAME or a DNSLink domain, followed by a path.
result<opened_dataset> open_dataset(context& c, std::string_view location);

} // namespace weir::cli
