#pragma once
// Reads a stored tree, several files at a time, and passes its entries to a `tree_writer`.
#include "node/cli/progress.hpp"
#include "node/cli/trees/output_room.hpp"
#include "node/cli/trees/tree_reads.hpp"
#include "node/cli/trees/tree_writer.hpp"

#include <mutex>

namespace weir::cli {

class crew;

inline const option continue_option{"continue", "",
                                    "skip the files that are already there, and resume unfinished ones"};

class tree_download {
public:
  /// Follows --force, --continue and --all-attributes. The arguments outlive it. The caller finishes `disks`.
  tree_download(context& c, stored_tree& tree, progress& bar, output_sync& disks);

  /// Lets the node make room if the output is on its disk. Call it before the first write.
  void ask_node_for_room() { room_.enable(); }

  /// To a path that the user named, which may be "-", a link or a device.
  status write_named_file(const tree_entry& file, const std::string& out, byte_range range = {});
  /// To a path that has the stored name. A link there is replaced and not followed.
  status write_file(const tree_entry& file, const std::filesystem::path& out, byte_range range = {});
  status write_link(const tree_entry& link, const std::filesystem::path& out);
  /// If `out` exists, it first checks that nothing is in the way. A path that cannot be read does not stop the others,
  /// and is named in the error.
  status write_folder(const tree_entry& top, const std::filesystem::path& out);

  std::uint64_t files() const { return writer_.files(); }
  std::uint64_t bytes() const { return bytes_; }
  std::uint64_t skipped() const { return skipped_; }

private:
  status make_folders(const std::filesystem::path& out, const std::string& path);
  void prepare_folder(const std::filesystem::path& at, const tree_entry& folder);
  /// Makes a hard link if another name of the file has been written, and otherwise writes it.
  status write_further_name(const tree_entry& entry, const std::filesystem::path& out);
  void note_written(const tree_entry& entry, const std::filesystem::path& out);
  status save(client& node, const tree_entry& file, const std::filesystem::path& out, bool is_named, byte_range range);
  /// Passes bytes on, and counts them for the progress bar.
  byte_sink with_progress(const byte_sink& sink);
  bool save_prefetched(client& node, const tree_entry& file, const std::filesystem::path& out);
  /// Queues files of the folder `out`, for one worker. Neighbours share a folder, whose lock would make others wait.
  void queue_files(crew& workers, std::vector<tree_entry> files, const std::filesystem::path& out);
  status remove_if_truncated(client& node, const tree_entry& file, const std::filesystem::path& out, bool is_named);
  result<bool> is_present(client& node, const tree_entry& file, const std::filesystem::path& out, bool is_named);
  /// Returns the error that ends the download, if there is one by now.
  status record(client& node, const tree_entry& entry, const status& outcome);
  status outcome() const;

  context& c_;
  stored_tree& tree_;
  entry_reader reader_;
  const bool force_, continues_;
  tree_writer writer_;
  output_room room_;
  std::string last_folder_; ///< the path that `make_folders` checked last

  std::mutex mutex_; ///< of the members below, and of standard error
  progress& bar_;
  std::uint64_t bytes_ = 0, skipped_ = 0, failures_ = 0;
  status fatal_;
  error first_failure_;
  std::string failed_paths_;
  std::map<std::string, std::filesystem::path> linkable_; ///< written files, by `hard_link_key`
};

} // namespace weir::cli
