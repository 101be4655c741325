#pragma once
// The record of one run of `weir sync` or of a folder job. Its rules are in actors/collections/sync_runs.hpp.
#include "storage/records/tables.hpp"

namespace weir {

struct sync_failure {
  std::string path, message;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("path", s.path);
    v("message", s.message);
  }
};

/// Where a run reads and writes.
struct sync_origin {
  std::string host, source;
  std::string folder; ///< in the collection; empty, or with a slash at its end
};

struct sync_outcome {
  std::uint64_t files = 0, bytes = 0, unchanged = 0, deleted = 0, failed = 0;
  std::vector<sync_failure> failures{}; ///< the first of the `failed` paths
  std::string problem{};                ///< why the run stopped early
  std::vector<std::string> notes{};     ///< sentences about what it left out or could not read undisturbed
  std::uint64_t busy = 0;               ///< files that were rewritten while it read them, and are stored as read
  /// It walked its whole source and tried every file, whatever it left out and named. False in records of version 2.
  bool reached_end = false;
  bool lacked_room = false; ///< a folder job has left a file out because the node's disk was full
};

struct sync_run {
  static constexpr std::uint32_t version = 4;
  collection_id collection;
  std::uint64_t number = 0; ///< counts from 1 in each collection
  std::string key;          ///< identifies the request that began it
  sync_origin origin;
  bool deletes = false;     ///< it deletes what its source lacks
  bool append_only = false; ///< an append-only key began it
  unix_ms started, ended;   ///< `ended` is 0 until then
  sync_outcome outcome;
  std::string attributes; ///< of the source folder itself, because the top of a collection has no entry
  /// The folders below the source that are or may be mount points. An empty name stands for any folder.
  std::vector<std::string> mount_points{};
  bool has_all_mount_points = false; ///< else those of earlier runs count too
  bool thinned = false;              ///< a rule has removed a version that it left
  bool is_backup = false;            ///< set at its end
  /// The collection's totals at its end, which show whether its files are still all there. Version 2 has none.
  bool has_totals = false;
  std::uint64_t entries = 0, size = 0, last_sequence = 0;
  std::uint64_t same_as = 0; ///< if it changed nothing: the first run that left the same files
  bool is_altered = false;   ///< a read at its end no longer gives the files that it left

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("collection", s.collection);
    v("number", s.number);
    v("key", s.key);
    v("host", s.origin.host);
    v("source", s.origin.source);
    v("folder", s.origin.folder);
    v("deletes", s.deletes);
    v("appendOnly", s.append_only);
    v("started", s.started);
    v("ended", s.ended);
    v("files", s.outcome.files);
    v("bytes", s.outcome.bytes);
    v("unchanged", s.outcome.unchanged);
    v("deleted", s.outcome.deleted);
    v("failed", s.outcome.failed);
    v("failures", s.outcome.failures);
    v("problem", s.outcome.problem);
    v("attributes", s.attributes);
    v("mountPoints", s.mount_points, 2);
    v("hasAllMountPoints", s.has_all_mount_points, 2);
    v("thinned", s.thinned, 2);
    v("notes", s.outcome.notes, 3);
    v("busy", s.outcome.busy, 3);
    v("reachedEnd", s.outcome.reached_end, 3);
    v("isBackup", s.is_backup, 3);
    v("hasTotals", s.has_totals, 3);
    v("entries", s.entries, 3);
    v("size", s.size, 3);
    v("lastSequence", s.last_sequence, 3);
    v("sameAs", s.same_as, 3);
    v("isAltered", s.is_altered, 3);
    v("lackedRoom", s.outcome.lacked_room, 4);
  }
};

/// The open warning that a backup covers less than it did. See actors/collections/coverage_loss.hpp.
struct coverage_loss {
  std::uint64_t spared_run = 0; ///< the run before the first loss; 0 if there is no warning
  std::uint64_t run = 0;        ///< that found the last one
  std::vector<std::string> linked_folders{}, mounted_folders{};
  std::uint64_t files = 0, of_files = 0; ///< that were deleted or overwritten at once; 0 if only folders are lost

  bool is_open() const { return spared_run != 0; }
  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("sparedRun", s.spared_run);
    v("run", s.run);
    v("linkedFolders", s.linked_folders);
    v("mountedFolders", s.mounted_folders);
    v("files", s.files);
    v("ofFiles", s.of_files);
  }
};

/// What the node has concluded about the runs of a collection. Runs are named by their numbers, and 0 is none.
struct run_marks {
  static constexpr std::uint32_t version = 2;
  collection_id collection;
  std::uint64_t safe_run = 0;        ///< the newest that was seen to be safe
  std::uint64_t sent_run = 0;        ///< the newest whose bucket was closed for it
  epoch sent_at = no_epoch;          ///< starts the wait for the next such closing
  std::uint64_t mixed_after = 0;     ///< a recovery has left files that are no run; this was the newest run then
  unix_ms recovered_end{};           ///< the end of the newest whole run of that recovery; 0 if there was none
  std::uint64_t recoverable_run = 0; ///< the newest that the seed words bring back from at least one copy
  coverage_loss loss{};
  std::vector<std::string> known_mounts{}; ///< the stored folders that the last run left out as mount points
  std::uint32_t heavy_runs = 0; ///< a bit for each recent run that replaced most files; the lowest is the last run's

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("collection", s.collection);
    v("safeRun", s.safe_run);
    v("sentRun", s.sent_run);
    v("sentAt", s.sent_at);
    v("mixedAfter", s.mixed_after);
    v("recoveredEnd", s.recovered_end);
    v("recoverableRun", s.recoverable_run, 2);
    v("loss", s.loss, 2);
    v("knownMounts", s.known_mounts, 2);
    v("heavyRuns", s.heavy_runs, 2);
  }
};

namespace records {

/// The key has the complement of the number, so that the newest run comes first.
template <>
struct table_of<sync_run> {
  static constexpr table_id id = table_id::sync_runs;
  using key_type = std::tuple<collection_id, std::uint64_t>;
  static key_type key(const sync_run& r) { return {r.collection, ~r.number}; }
  static std::string encoded_key(const sync_run& r) { return encode_key(key(r)); }
};

template <>
struct table_of<run_marks> {
  static constexpr table_id id = table_id::run_marks;
  using key_type = collection_id;
  static key_type key(const run_marks& r) { return r.collection; }
  static std::string encoded_key(const run_marks& r) { return encode_key(key(r)); }
};

} // namespace records

} // namespace weir
