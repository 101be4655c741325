#pragma once
// Divides a source into the plans of CARs. It reads no file contents. The same source gives the same plans, also when
// a scan is resumed from its cursor.
#include "storage/datasets/catalog.hpp"
#include "storage/datasets/remote_source.hpp"
#include "storage/datasets/source_folder.hpp"

#include <deque>
#include <functional>
#include <set>

namespace weir::datasets {

/// Is called often during long work. Its error stops the work and is returned.
using interruption = std::function<status()>;

/// The first byte that no plan has yet.
struct scan_cursor {
  std::string path; ///< empty at the start
  std::uint64_t offset = 0;
  std::int64_t ctime = 0; ///< identifies the file's version; a changed file is planned again from its start
};

struct scan_options {
  std::string source;
  std::filesystem::path lists; ///< the folder for plans and manifests
  std::uint64_t min_size = 0, max_size = 0;
  bool skip_unreadable = false;
  std::shared_ptr<remote_source> remote{}; ///< is listed instead of the folder `source`
  preserved_attributes preserved{};
  bool only_lost = false; ///< plans only the paths that a lost or waiting CAR has
  /// A file with another ctime has changed, unless `compare_source` has found its bytes stored. Run that first.
  bool compares_ctime = false;
  bool passes_vanished = false; ///< a path that is deleted while its folder is listed is no error
  path_exclusion is_excluded{};
};

/// Whether a file of the source has the size and the mtime of `stored`, and may still have other bytes.
bool has_doubtful_ctime(const scan_options& source, const list_entry& file, const list_entry& stored);

/// One call reports at most this many skipped entries by name.
inline constexpr std::size_t max_named_skips = 10'000;

struct skip_report {
  std::vector<skipped_entry> named;
  std::uint64_t count = 0;

  void add(std::string_view path, const error& why);
};

struct planned_chunk {
  cid plan;                  ///< empty if nothing was left to plan
  std::uint64_t entries = 0; ///< files, parts of files, folders and links
  std::uint64_t files = 0;   ///< that end in this chunk
  std::uint64_t bytes = 0;
  skip_report skipped;
  std::optional<scan_cursor> next; ///< nothing when the scan is complete
};

class scanner {
public:
  /// What the CARs of `earlier` scans hold is left out. A file counts as unchanged if its size and times are. The files
  /// of a lost CAR are planned again, or reported as skipped if the source no longer has them. So are those of a
  /// waiting CAR, if there are other changes; one that the source no longer has is planned with `stored_in`.
  static result<scanner> open(scan_options options, scan_cursor from, std::vector<catalog_car> earlier);

  /// The plan is durable when this returns. After an error the scanner must be opened again.
  result<planned_chunk> next(const interruption& check);
  /// Instead of planning, walks the whole source. Returns the positions of the earlier CARs that cannot be generated
  /// again, because one of their files has changed or is gone, and the path list has no other place for it.
  result<std::set<std::size_t>> outdated_cars(const interruption& check);

private:
  scanner(scan_options options, scan_cursor from, catalog known);
  /// Fills `pending_`, unless the source has no more new entries.
  status find_pending(skip_report& skipped, const interruption& check);
  void queue_missing(list_entry entry);
  void queue_vanished(const catalog_item& item);
  /// Calls `visit` with the known items before `entry`, which the source lacks. Without an entry, with all the rest.
  /// It stops early when that fills `pending_`.
  status pass_known(const std::optional<list_entry>& entry, const interruption& check,
                    const std::function<status(const catalog_item&)>& visit);
  bool is_lost(const catalog_part& part) const { return part.has_car && known_.cars()[part.car].lost; }
  bool is_waiting(const catalog_part& part) const { return part.has_car && known_.cars()[part.car].waiting; }

  scan_options options_;
  scan_cursor from_;
  std::optional<folder_walk> walk_; ///< one of these two
  std::optional<remote_walk> remote_walk_;
  catalog known_;
  std::optional<catalog_item> known_item_;
  bool known_item_found_ = false;  ///< the source has its path
  std::deque<list_entry> pending_; ///< ranges of one entry
  bool is_repeated_ = false;       ///< a waiting CAR has those ranges
  bool has_planned_ = false;
  std::optional<list_entry> held_entry_; ///< of the walk, while vanished entries before it are planned
  bool is_holding_ = false;
  std::string last_leaf_; ///< the last path that is not a folder
};

} // namespace weir::datasets
