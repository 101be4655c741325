#pragma once
// Reads the folder that a data set is made from. No symbolic link is followed at any level, so a link that replaces a
// folder cannot lead the node out of the source.
#include "storage/datasets/file_list.hpp"
#include "storage/datasets/name_escape.hpp"
#include "storage/import/folder_walker.hpp"

#include <vector>

#include <sys/stat.h>

namespace weir::datasets {

/// Whether the error concerns one entry only, so that a data set can leave the entry out and continue.
bool is_skippable(const error& e);

struct skipped_entry {
  std::string path; ///< printable
  std::string reason;
};

/// Writes control characters, and the bytes of a text that is not UTF-8, as \xNN.
std::string printable_path(std::string_view path);

/// Gives the entries of a `folder_walker` as those of a file list, in the order of their escaped names.
class folder_walk {
public:
  /// Begins at the path `from`, or at the first one after it. `root` is absolute and contains no links.
  static result<folder_walk> open(const std::string& root, std::string from);
  /// Also reports these attributes of files and folders. A file always has its mtime.
  void preserve(preserved_attributes attributes) { preserved_ = attributes; }

  void exclude(path_exclusion is_excluded) { is_excluded_ = std::move(is_excluded); }
  /// Nothing after the last entry. After a skippable error, the next call continues with the following entry.
  result<std::optional<list_entry>> next();
  /// Of the entry that was returned or failed last.
  const std::string& path() const { return path_; }
  /// Whether that entry failed because it is a folder that every scan leaves out.
  bool is_at_unstored_folder() const { return at_unstored_folder_; }

private:
  bool is_excluded() const;
  result<list_entry> examine();
  std::string full_path() const { return root_ + "/" + printable_path(unescape_name(path_)); }

  std::string root_, from_, path_;
  folder_walker walk_{""};
  preserved_attributes preserved_;
  path_exclusion is_excluded_;
  bool at_unstored_folder_ = false;
};

/// Opens the files of a plan.
class source_folder {
public:
  static result<source_folder> open(const std::string& root);

  /// errc::changed unless the file is the version that `entry` describes, or with `any_version` has at least its size.
  result<file_descriptor> open_file(const list_entry& entry, struct stat& info, bool any_version = false);
  const std::string& root() const { return root_; }

private:
  std::string root_, parent_path_;
  file_descriptor top_, parent_;
};

/// Gives the entry the size and the times of the file.
void set_version(list_entry& entry, const struct stat& info);

error changed_since_scan(const std::string& path);

} // namespace weir::datasets
