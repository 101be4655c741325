#pragma once
// The job queue: maintenance and auto-pinning that run on a schedule, on an event or on request.
#include "messages/types/arrival_rhythm.hpp"
#include "messages/types/ids.hpp"

#include <string>
#include <vector>

namespace weir::queue {

/// What a job does, and when.
struct job_settings {
  std::string kind;                           ///< gc, check, backup, offload, pin, folder or rescan
  std::uint64_t every = 0;                    ///< seconds between runs; 0 is no schedule
  std::string on;                             ///< the name of an event that starts a run; may be empty
  std::uint32_t retries = 3;                  ///< after a failed run
  std::string source;                         ///< pin: an IPNS or DNSLink name; folder: a path; rescan: a data set
  std::string target;                         ///< backup: the folder for backups; folder: the name of a collection
  std::uint32_t keep = 0;                     ///< backup: backups; pin: versions; 0 is the kind's default
  std::uint64_t older_than = 0, min_size = 0; ///< offload: seconds and bytes
  bool repair = false;                        ///< check
  // Of a folder job; a rescan job has `deletes` and `allow_empty`. `fields` leaves them out, because the job's record
  // has them at its end.
  std::vector<std::string> exclude{};
  bool deletes = false, allow_empty = false;
  bool exclude_caches = false, one_file_system = false;
  bool no_watch = false; ///< changes of the folder start no run
  std::string at{};      ///< of any job: the time of its daily run as HH:MM, in the node's time zone; may be empty
  /// Of a folder job: `deletes` also deletes the entries that `exclude` or `exclude_caches` leaves out.
  bool delete_excluded = false;
  arrival_rhythm expect_every{}; ///< of a folder or rescan job
  static constexpr std::uint64_t default_max_wait = std::uint64_t{14} * 24 * 3600;
  std::uint64_t max_wait = default_max_wait; ///< of a rescan job: the seconds for which it collects small changes
  bool ignore_ctime = false; ///< of a folder job: a file with the stored size and modification time is unchanged

  /// `weir backup` saves such a job.
  bool is_backup() const { return kind == "folder" && no_watch && deletes; }

  friend bool operator==(const job_settings&, const job_settings&) = default;
  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("kind", s.kind);
    v("every", s.every);
    v("on", s.on);
    v("retries", s.retries);
    v("source", s.source);
    v("target", s.target);
    v("keep", s.keep);
    v("olderThan", s.older_than);
    v("minSize", s.min_size);
    v("repair", s.repair);
  }
};

/// Key: owner, name.
struct queue_job {
  static constexpr std::uint32_t version = 7;
  owner_id owner;
  std::string name;
  std::string origin; ///< built-in, config or api
  job_settings settings;
  bool by_operator = false; ///< it works on every owner's data
  bool paused = false;
  unix_ms due;                ///< of the next run; 0 is none
  std::string trigger;        ///< why that run is due: schedule, request, retry, source, folder, or an event's name
  std::uint32_t failures = 0; ///< of consecutive runs
  std::uint64_t runs = 0;     ///< the number of the last run
  bool running = false;
  revision seen;                    ///< events up to this revision need no further run
  std::vector<content_id> versions; ///< pin: the contents that it has made, oldest first
  /// folder: until a run succeeds, it may delete most of what another source has stored, as `weir sync --force` does.
  bool forces_deletions = false;
  /// Only keep their places in the stored record. They are true, because a member of 0.7 drops links and empty folders
  /// otherwise.
  bool unused_links = true, unused_folders = true;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("owner", s.owner);
    v("name", s.name);
    v("origin", s.origin);
    v("settings", s.settings);
    v("byOperator", s.by_operator);
    v("paused", s.paused);
    v("due", s.due);
    v("trigger", s.trigger);
    v("failures", s.failures);
    v("runs", s.runs);
    v("running", s.running);
    v("seen", s.seen);
    v("versions", s.versions);
    v("exclude", s.settings.exclude, 2);
    v("links", s.unused_links, 2);
    v("folders", s.unused_folders, 2);
    v("delete", s.settings.deletes, 2);
    v("allowEmpty", s.settings.allow_empty, 2);
    v("excludeCaches", s.settings.exclude_caches, 3);
    v("oneFileSystem", s.settings.one_file_system, 3);
    v("noWatch", s.settings.no_watch, 3);
    v("at", s.settings.at, 3);
    v("deleteExcluded", s.settings.delete_excluded, 4);
    v("forcesDeletions", s.forces_deletions, 4);
    v("expectEvery", s.settings.expect_every.seconds, 5);
    v("maxWait", s.settings.max_wait, 6);
    v("ignoreCtime", s.settings.ignore_ctime, 7);
  }
};

/// Key: owner, job, number with the newest first.
struct queue_run {
  static constexpr std::uint32_t version = 2;
  owner_id owner;
  std::string job;
  std::uint64_t number = 0;
  std::string trigger;
  std::string state; ///< running, done, failed or cancelled
  unix_ms started, finished;
  std::string message; ///< what it did, or why it failed
  // Of a failed run. A record of version 1 has none of them.
  errc reason = errc::none;
  bool lacks_source = false;  ///< its source was gone, unreadable or empty
  std::uint64_t left_out = 0; ///< it has stored its source except for so many paths

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("owner", s.owner);
    v("job", s.job);
    v("number", s.number);
    v("trigger", s.trigger);
    v("state", s.state);
    v("started", s.started);
    v("finished", s.finished);
    v("message", s.message);
    v("reason", s.reason, 2);
    v("lacksSource", s.lacks_source, 2);
    v("leftOut", s.left_out, 2);
  }
};

} // namespace weir::queue
