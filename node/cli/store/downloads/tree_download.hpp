#pragma once
// Reads a stored tree, several files at a time, and passes its entries to a `tree_writer`.
#include "node/cli/progress.hpp"
#include "node/cli/store/downloads/local_names.hpp"
#include "node/cli/store/downloads/output_room.hpp"
#include "node/cli/store/downloads/tree_reads.hpp"
#include "node/cli/store/downloads/tree_writer.hpp"

#include <mutex>

namespace weir::cli {

class crew;

inline const option continue_option{"continue", "",
                                    "skip the files that are already there, and resume unfinished ones"};

inline const option rename_option{
    "rename-refused", "", "write the names that the disk refuses or confuses in another spelling, and list them"};

class tree_download {
public:
  /// Follows --force, --continue, --rename-refused and --all-attributes. The arguments outlive it. The caller finishes
  /// `disks`.
  tree_download(context& c, stored_tree& tree, progress& bar, output_sync& disks);

  /// Lets the node make room if the output is on its disk. Call it before the first write.
  void ask_node_for_room() { room_.enable(); }

  /// Where the top of a tree goes in a folder that exists.
  result<std::filesystem::path> path_in(const std::filesystem::path& folder, const tree_entry& top);
  /// To a path that the user named, which may be "-", a link or a device.
  status write_named_file(const tree_entry& file, const std::string& out, byte_range range = {});
  /// To a path that has the stored name. A link there is replaced and not followed.
  status write_file(const tree_entry& file, const std::filesystem::path& out, byte_range range = {});
  status write_link(const tree_entry& link, const std::filesystem::path& out);
  /// If `out` exists, it first checks that nothing is in the way. A path that cannot be read or written is named, and
  /// does not stop the others unless the node is gone, or the disk full or gone.
  status write_folder(const tree_entry& top, const std::filesystem::path& out);

  std::uint64_t files() const { return writer_.files(); }
  std::uint64_t bytes() const { return bytes_; }
  std::uint64_t skipped() const { return skipped_; }

private:
  struct made_folder {
    std::string stored;
    result<std::string> local;
  };

  status open_top(tree_entry& top, const std::filesystem::path& out);
  /// Returns the folder's path below the output.
  result<std::string> make_folders(const std::string& stored);
  /// Sets the entry's `local_path`, and makes its folders.
  status place(tree_entry& entry);
  void note_other_name(const std::string& stored, const std::string& local);
  void prepare_folder(const std::filesystem::path& at, const tree_entry& folder);
  /// Makes a hard link if another name of the file has been written, and otherwise writes it.
  status write_further_name(const tree_entry& entry, const std::filesystem::path& out);
  void note_written(const tree_entry& entry, const std::filesystem::path& out);
  status save(client& node, const tree_entry& file, const std::filesystem::path& out, bool is_named, byte_range range);
  /// Passes bytes on, and counts them for the progress bar.
  byte_sink with_progress(const byte_sink& sink);
  /// The fast way for a new file whose bytes need no request. After a failure, `save` reports the error.
  bool save_small_file(client& node, const tree_entry& file, const std::filesystem::path& out);
  /// Queues files of the folder `out`, for one worker. Neighbours share a folder, whose lock would make others wait.
  void queue_files(crew& workers, std::vector<tree_entry> files, const std::filesystem::path& out);
  status remove_if_truncated(client& node, const tree_entry& file, const std::filesystem::path& out, bool is_named);
  result<bool> is_present(client& node, const tree_entry& file, const std::filesystem::path& out, bool is_named);
  /// Fails if the error of this entry also concerns the others.
  status check_goes_on(client& node, const tree_entry& entry, const error& why);
  /// The caller holds `mutex_`.
  void print_line(const std::string& text);
  /// Returns the error that ends the download, if there is one by now.
  status record(client& node, const tree_entry& entry, const status& outcome);
  status outcome() const;

  context& c_;
  stored_tree& tree_;
  entry_reader reader_;
  const bool force_, continues_, renames_;
  tree_writer writer_;
  output_room room_;
  // Of `write_folder`:
  std::filesystem::path out_;
  dev_t device_ = 0;
  std::optional<local_names> names_;
  std::vector<made_folder> open_folders_; ///< the path that `make_folders` made last, from the top down

  std::mutex mutex_; ///< of the members below, and of standard error
  progress& bar_;
  std::uint64_t bytes_ = 0, skipped_ = 0, failures_ = 0;
  status fatal_;
  error first_failure_;
  std::string failed_paths_;
  std::map<std::string, std::filesystem::path> linkable_; ///< written files, by `hard_link_key`
};

} // namespace weir::cli
