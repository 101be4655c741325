#pragma once
// What a member remembers of the data that has come from one source. It is in a local table, so no request commits for
// it, and it is not in the catalog.
#include "actors/health/support/calendar_time.hpp"
#include "messages/types/records.hpp"

#include <map>
#include <optional>

namespace weir::health {

/// A series of refused uploads. A write can resolve the last one, and the next refusal still continues the series.
struct refusal_series {
  /// A longer pause ends the series. A weekly backup continues it.
  static constexpr std::int64_t max_pause_ms = 8 * ms_per_day;

  calendar_time first{}, last{};
  std::uint64_t count = 0;
  // Of the last one.
  problem why{};
  std::string path{};
  std::uint64_t size = 0; ///< 0 if it is not known
  bool is_resolved = false;

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("first", s.first);
    v("last", s.last);
    v("count", s.count);
    v("why", s.why);
    v("path", s.path);
    v("size", s.size);
    v("resolved", s.is_resolved);
  }
};

/// How far a backup has come.
struct backup_position {
  std::uint64_t run = 0; ///< the newest that is recoverable
  // Until there is one, these grow as the first run stores its files and as they get copies.
  std::uint64_t written = 0, copied = 0;
  std::uint32_t max_idle_days = UINT32_MAX; ///< not stored
};
using backup_positions = std::map<std::string, backup_position, std::less<>>;

/// The furthest position of a backup, and for how long it has stood there.
struct backup_progress {
  bool is_followed = false;
  backup_position best{};
  std::int64_t advanced_on = 0; ///< see `day_number`
  std::uint32_t idle_days = 0;  ///< the later days on which the node has run

  bool is_passed_by(const backup_position& p) const {
    return !is_followed || p.run > best.run || (best.run == 0 && (p.written > best.written || p.copied > best.copied));
  }
  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("followed", s.is_followed);
    v("run", s.best.run);
    v("written", s.best.written);
    v("copied", s.best.copied);
    v("advancedOn", s.advanced_on);
    v("idleDays", s.idle_days);
  }
};

struct arrival_record {
  static constexpr std::uint32_t version = 2;
  /// A source came on most days if it came on this many of seven.
  static constexpr std::size_t regular_days = 5;

  /// Of the last write, or of the last run that reached its end. Before the first, when the node began to expect one.
  calendar_time last_write{};
  revision written_at{};             ///< of that write; 0 before the first
  std::vector<calendar_time> days{}; ///< the first write of each of the last `regular_days` days that had any
  refusal_series refusals{};
  bool has_job = false;
  unix_ms job_removed_at{}; ///< the failures up to then are those of a backup that the user has ended
  // Of a data set, whose record has only the scan that is under way or last.
  std::uint32_t scan = 0;
  std::uint32_t skipping_scans = 0; ///< in a row, up to that one
  std::uint64_t skipped = 0;        ///< the paths that it has left out
  backup_progress outcome{};

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("lastWrite", s.last_write);
    v("writtenAt", s.written_at);
    v("days", s.days);
    v("refusals", s.refusals);
    v("hasJob", s.has_job);
    v("jobRemovedAt", s.job_removed_at);
    v("scan", s.scan);
    v("skippingScans", s.skipping_scans);
    v("skipped", s.skipped);
    v("outcome", s.outcome, 2);
  }
};

/// The key of a record is one of these prefixes and an id. An owner's record is for uploads outside the collections.
inline constexpr std::string_view collection_source = "collection/", dataset_source = "dataset/",
                                  owner_source = "owner/";

inline std::string source_key(std::string_view prefix, const std::string& id) {
  return std::string{prefix} + id;
}

using arrival_records = std::map<std::string, arrival_record, std::less<>>;
/// A key without a record is deleted.
using arrival_changes = std::vector<std::pair<std::string, std::optional<arrival_record>>>;

/// What a reading of the shared records has found out about the sources, by their keys.
struct source_survey {
  std::vector<std::string> gone;
  std::vector<std::string> of_jobs; ///< a job has its own schedule, so the days on which they came mean nothing
  std::vector<std::string> of_removed_jobs;
  std::vector<std::string> expected; ///< they have a stated rhythm, and no record yet
};

} // namespace weir::health
