#pragma once
// Walks a folder, compares it with a collection, and decides what `weir sync` or a folder job sends, copies and
// deletes. Besides the plan, it keeps only the names of the folders on its current path.
#include "actors/collections/folder_sync/mount_history.hpp"
#include "actors/collections/folder_sync/planned_file.hpp"
#include "storage/import/folder_walker.hpp"
#include "storage/import/ignore_rules.hpp"

#include <set>

namespace weir::folder_sync {

struct stored_file {
  std::uint64_t size = 0;
  std::string mtime, change_stamp, attributes, cid, etag, content_type;
  std::optional<std::uint64_t> mode;
  bool is_link = false, is_lost = false;
  std::string version;
  std::string chunker{}; ///< empty for fixed leaves
};

struct listed_file {
  std::string_view path;
  std::uint64_t size = 0;
  std::string_view cid, mtime;
  std::string_view chunker{};
};

/// The entries of the collection that a folder is compared with.
class collection_listing {
public:
  virtual ~collection_listing() = default;
  virtual result<std::optional<stored_file>> find(const std::string& path) const = 0;
  /// The first path of the collection that starts with `prefix` and sorts after `after`; empty if there is none.
  virtual result<std::string> next_path(const std::string& prefix, const std::string& after) const = 0;
  /// Visits every entry, in the order of the paths.
  virtual status each_file(const std::function<void(const listed_file&)>& visit) const = 0;
};

/// The caller's part in a walk. `inside` is a path relative to the folder, as the disk spells it.
class walk_observer {
public:
  virtual ~walk_observer() = default;
  /// Is told of each path before the excludes apply.
  virtual void visit(const std::string& /* inside */, bool /* is_folder */) {}
  virtual void note(remark /* what */, const std::string& /* inside */) {}
  virtual bool is_cancelled() const { return false; }
};

struct plan_options {
  std::string source;
  std::string folder{}; ///< in the collection; empty, or with a slash at its end
  ignore_rules excluded{};
  bool keeps_versions = false;
  bool deletes = false, allow_empty = false;
  bool deletes_excluded = false; ///< `deletes` includes the excluded paths and the caches that are left out
  /// A file that is rewritten during two reads is stored as read, unless that would destroy an undisturbed version.
  bool stores_busy = false;
  bool estimates = false;        ///< no file is read: one with other times counts as changed
  bool replaces_folders = false; ///< a file replaces a folder, even without versions or `deletes`
  bool checksum = false, ignore_ctime = false;
  std::uint32_t default_folder_mode = 0755;
  folder_limits limits{};
  std::optional<std::vector<std::string>> mount_points{}; ///< as earlier runs have recorded them
};

struct sync_plan {
  std::vector<planned_file> files;      ///< to upload
  std::vector<planned_file> copies;     ///< their bytes are in the collection already
  std::vector<std::string> extra_paths; ///< to delete; final only when the walk has ended
  std::uint64_t unchanged = 0;
  std::vector<error> failures;                          ///< the value of each is the path that cannot be stored
  std::optional<std::vector<std::string>> mount_points; ///< for the record of the run; set when the walk has ended
  std::vector<std::string> mounted_folders;             ///< have stored files, and are left out as mount points
  std::uint64_t excluded_files = 0;                     ///< those of `extra_paths` that are excluded
  /// The sizes and times of the files that are not stored, because one may be a stored file under a new name.
  std::set<std::pair<std::uint64_t, std::string>> unstored;

  std::uint64_t extra_files() const;
};

class folder_planner {
public:
  /// The arguments outlive it. The caller may take `files` and `copies` out of the plan between two steps.
  folder_planner(const plan_options& options, const collection_listing& stored, walk_observer& observer,
                 sync_plan& plan);

  /// Plans one path. Returns false after the last. An error concerns the whole folder or the collection;
  /// errc::precondition if everything would be deleted.
  result<bool> step();

private:
  struct open_folder {
    std::string inside; ///< empty, or with a slash at its end
    struct stat about {};
    std::size_t first_extra = 0, first_emptied = 0;
    bool has_entries = false, has_files = false;
  };

  /// A file system or a subvolume that the walk has entered.
  struct source_device {
    std::optional<std::uint32_t> volume; ///< see `extra_attributes`
    bool has_stable_inodes = true;
  };
  struct known_cid {
    std::string cid, chunker;
  };

  std::string disk_path(std::string_view inside) const;
  std::string stored_path(const std::string& inside) const;
  std::string local_name(const std::string& stored) const;
  status enter(const std::string& inside, const struct stat& about);
  status leave();
  status visit(const std::string& inside);
  status visit_folder(const std::string& inside, const struct stat& about);
  status leave_out(remark why, const std::string& inside);
  status visit_link(const std::string& inside, const struct stat& about);
  status plan_folder(const open_folder& folder);
  status find_extra_paths(const open_folder& folder);
  status add_extra_paths(const std::string& path, bool is_excluded = false);
  status add_excluded_paths(const std::string& inside);
  result<bool> has_stored_files(const std::string& inside) const;
  planned_file describe(file_kind kind, const std::string& inside, const struct stat& about);
  status add(planned_file f);
  bool has_same_stamp(const planned_file& f, const stored_file& stored) const;
  result<bool> has_same_bytes(planned_file& f, const stored_file& stored);
  result<bool> check_displacement(const planned_file& f);
  void record(const std::string& inside, const status& outcome);

  const plan_options& options_;
  const collection_listing& stored_;
  walk_observer& observer_;
  sync_plan& plan_;
  folder_walker walk_;
  std::map<dev_t, source_device> devices_;
  std::map<std::string, known_cid> linked_cids_; ///< by `hard_link`
  mount_table mounts_;
  mount_history history_;
  std::vector<open_folder> stack_;
  std::vector<std::string> emptied_;  ///< folders that have lost all their files
  std::vector<std::string> excluded_; ///< to delete, even below a folder that has no other files
  std::string checked_path_;          ///< the last path for which the collection had no file in place of a parent
};

} // namespace weir::folder_sync
