#pragma once
// Follows the writes and the refusals of every source, whichever way its data comes in. It has no clock.
#include "actors/collections/upload_outcomes.hpp"
#include "actors/health/arrivals/arrival_record.hpp"
#include "storage/records/store.hpp"

#include <functional>
#include <set>

namespace weir::health {

class arrival_log {
public:
  /// Further sources get no record, and so no conditions from one.
  static constexpr std::size_t max_sources = 10'000;

  explicit arrival_log(arrival_records stored = {}) : records_{std::move(stored)} {}
  const arrival_records& all() const { return records_; }

  // These two return whether the change should be stored at once. The others can wait for the next review.
  bool on_transaction(const committed& t, const std::function<calendar_time()>& now);
  bool on_upload(const records::reader& state, const collections::note_upload& upload, const calendar_time& now);

  /// Takes a change of a collection for a write if it is newer than the last known one. A member of a cluster applies
  /// what it has missed before its services start.
  void add_missed_writes(const records::record_store& store);
  /// Gives the head to the times that were noted without one, so that they age by the chain too.
  void set_missing_heads(const calendar_time& now);
  void update(const source_survey& sources, const calendar_time& now);
  /// Takes the positions of all backups, as they are on that day.
  void follow_backups(const backup_positions& positions, std::int64_t today);
  /// Counts a day on which the node has run for the backups that have not advanced on it.
  void count_day(std::int64_t day);
  arrival_changes take_changes();

private:
  /// Null at the limit.
  arrival_record* change(const std::string& key);
  bool note_write(const std::string& key, revision at, const calendar_time& now);
  bool note_entries(const committed& t, const std::function<calendar_time()>& now);
  bool note_scan(const mutation& m, revision at, const std::function<calendar_time()>& now);
  bool resolve_refusal(const std::string& key, const std::string& path, std::uint64_t size);

  arrival_records records_;
  std::set<std::string> changed_;
};

} // namespace weir::health
