#pragma once
// Reads of the versions of a collection, as plain functions of the records. They also work for a collection that keeps
// no versions, where each path has the one version "null".
#include "actors/collections/entries.hpp"
#include "actors/model/contents/content_versions.hpp"

namespace weir::collections {

/// A current entry, an old version or a delete marker.
struct found_version : entry_version {
  bool latest = false; ///< the newest of its path

  std::string id() const { return version_id_of(entry); }
  /// Whether it is the path's `collection_entry`.
  bool is_current() const { return latest && !delete_marker; }
};

/// Visits the versions of a path, newest first, until `visit` returns false.
status each_version(const records::reader& state, const collection_id& id, const std::string& path,
                    const std::function<bool(found_version)>& visit);
/// Visits the old versions of a path whose sequence number is below `below`, or all of them if that is 0.
status each_old_version(const records::reader& state, const collection_id& id, const std::string& path,
                        std::uint64_t below, bool first_is_latest, const std::function<bool(found_version)>& visit);
/// The version with this id, or the newest if the id is empty. Either can be a delete marker. errc::invalid_argument
/// for a text that is no version id.
result<std::optional<found_version>> find_version(const records::reader& state, const collection_id& id,
                                                  const std::string& path, const std::string& version_id);
/// The newest kept version that was written at or before `time`; nothing if that is a delete marker. If its `replaced`
/// is not after `time`, the version that was current then is no longer kept.
result<std::optional<found_version>> find_as_of(const records::reader& state, const collection_id& id,
                                                const std::string& path, unix_ms time);
/// The file that a request names: by its version id, by a time, or else the current one. errc::not_found, also for a
/// delete marker.
result<found_version> select_version(const records::reader& state, const collection_id& id, const std::string& path,
                                     const std::string& version_id, std::optional<unix_ms> as_of = {});

struct version_listing {
  std::vector<found_version> versions; ///< by path, and then newest first
  std::vector<std::string> folders;    ///< each ends with the delimiter
  std::string next;                    ///< `after` for the next page; empty on the last
  std::string next_version;            ///< `after_version` for the next page
};

struct version_query : list_query {
  std::string after_version{}; ///< continues within the path `after`
  bool exact = false;          ///< `prefix` is a whole path
  bool latest_only = false;    ///< lists one version of each path, which is a delete marker for a deleted file
};
/// Lists versions and delete markers, as S3's ListObjectVersions does.
result<version_listing> list_versions(const records::reader& state, const collection_id& id,
                                      const version_query& query);
/// Lists the files and folders that the collection had at `time`. A page can be short and still have a next one.
result<version_listing> list_as_of(const records::reader& state, const collection_id& id, const list_query& query,
                                   unix_ms time);

/// `list_as_of`, or without a time the current files.
result<version_listing> list_files(const records::reader& state, const collection_id& id, const list_query& query,
                                   std::optional<unix_ms> as_of);

/// Steps through the paths that have an entry or an old version, in the order of their bytes.
class path_cursor {
public:
  /// `state` outlives the cursor. With `old_only` it skips the paths that have no old version.
  path_cursor(const records::reader& state, const collection_id& id, std::string prefix, bool old_only = false);
  /// The first path with the prefix that is greater than `after`; empty at the end. `after` must not decrease.
  result<std::string> next(const std::string& after);

private:
  const records::reader& state_;
  std::string base_, prefix_;
  std::optional<std::string> entry_, version_; ///< the next path of each table, once it has been read
};

} // namespace weir::collections
