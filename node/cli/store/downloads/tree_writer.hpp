#pragma once
// Writes the entries of an untrusted tree to the disk, for `get`, `retrieve` and `car extract`.
//
// A file gets its name only when it is complete. Nothing is written outside the target folder: names are checked,
// folders are entered without following links, and a link never replaces a folder. The caller walks the tree, supplies
// the bytes and reports what was lost. It writes the links of a folder after its other entries.
#include "node/cli/context.hpp"
#include "node/cli/store/downloads/attribute_restorer.hpp"
#include "node/cli/store/downloads/output.hpp"
#include "node/cli/store/downloads/output_sync.hpp"

#include <atomic>
#include <set>

#include <sys/stat.h>

namespace weir::cli {

/// Where the commands differ. A download creates missing parent folders, syncs a file that replaces another, restores
/// the times of links and warns of lost attributes. An extraction checks the free space for each file.
enum class write_style : std::uint8_t { download, extraction };

/// errc::invalid_path for a path that could leave its folder. Each source checks its names too, to report them its way.
status check_relative_path(const std::string& path);

/// Files may be written on several threads.
class tree_writer {
public:
  /// Reads the bytes that an earlier download has kept, unless that function is empty, and passes the rest to the sink.
  using resuming_feed = std::function<status(const byte_feed& kept, const byte_sink&)>;

  /// Follows --force, --continue and --all-attributes. The arguments outlive it. The caller finishes `disks` before it
  /// reports success.
  tree_writer(context& c, write_style style, output_sync& disks);
  ~tree_writer();

  /// Checks that all entries can be written into a folder that exists, so that none is replaced while another is not.
  /// A download that replaces nothing, or has --continue, passes although some of its paths will fail.
  status check_folder(const std::filesystem::path& out, const std::function<status(const stored_tree::visitor&)>& walk);

  status make_folder(const output_path& at) const;
  /// Includes a file that is already there in the final sync. The command that wrote it may have been killed.
  void keep_file(const std::filesystem::path& path) const;
  static result<file_descriptor> open_folder(const output_path& at);
  /// With --continue, deletes the unfinished files that a killed command has left. A running one has locked its own.
  /// Those that can be resumed are only noted.
  void remove_unfinished_files(const std::filesystem::path& folder);
  /// Deletes the noted files that no download has used. Call it when all entries of a folder have been written.
  void remove_unused_partial_files() const;

  /// A part of a file gets no attributes.
  status write_file(const tree_entry& file, const output_path& out, const byte_feed& read, bool is_whole = true);
  /// Writes a whole file as a `partial_download` of this version, which --continue resumes.
  status write_resumable_file(const tree_entry& file, const output_path& out, const std::string& version,
                              const resuming_feed& read);
  /// The fast path for a new file whose bytes are in memory. If it returns false, it has left nothing behind.
  bool try_write_new_file(const tree_entry& file, const std::filesystem::path& out, const byte_feed& read);
  status write_link(const tree_entry& link, const output_path& out, const std::string& target);
  /// Returns false if the file system refuses it.
  result<bool> write_hard_link(const tree_entry& entry, const std::filesystem::path& first,
                               const std::filesystem::path& out);

  attribute_restorer& attributes() { return attributes_; }
  std::uint64_t files() const { return files_; }
  bool has_continue_option() const { return c_.which().find_option("continue") != nullptr; }
  bool can_continue() const { return !continues_ && has_continue_option(); }

private:
  struct open_output {
    std::unique_ptr<whole_output> output;
    bool replaces = false;
  };

  result<open_output> open_file(const tree_entry& file, const output_path& out);
  /// `offset` is the number of bytes that the output has when the first ones arrive.
  status fill_file(const tree_entry& file, const open_output& to, const byte_feed& read, bool is_whole,
                   const std::uint64_t& offset);
  status name_link(int folder, const std::string& part, const std::string& name);
  bool has_written(const struct stat& file);

  context& c_;
  output_sync& disks_;
  const bool is_download_, force_, continues_;
  attribute_restorer attributes_;
  std::atomic<std::uint64_t> files_{0};
  std::vector<std::filesystem::path> partial_files_; ///< of the thread that walks the tree
  std::mutex mutex_;                                 ///< of `written_`
  /// The device, inode and size of the files that a download with --force has written.
  std::set<std::tuple<dev_t, ino_t, off_t>> written_;
};

} // namespace weir::cli
