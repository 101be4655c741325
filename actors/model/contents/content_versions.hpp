#pragma once
// The old versions that collections keep of a content, and the steps that every change of versions shares.
#include "actors/model/contents/content_entries.hpp"
#include "actors/model/contents/entry_attributes.hpp"
#include "actors/support/release_permit.hpp"
#include "storage/records/version_tables.hpp"

namespace weir::collections {

/// The defaults if the collection has no policy record. A rule that was stored as "6m", which can mean minutes or
/// months, comes back as the longer duration. So code that applies `keep.within_s` must read the policy through this.
result<collection_policy> policy_of(const records::reader& state, const collection_id& id);
/// Sets `keep.within_s`, so that `policy_of` returns exactly that.
void set_within(collection_policy& policy, std::uint64_t seconds);
result<version_totals> totals_of(const records::reader& state, const collection_id& id);
/// Every old version that has this content, in any collection.
result<std::vector<entry_version>> versions_of(const records::reader& state, const content_id& id);
/// The number of entries and old versions that have this content, up to `limit`.
result<std::size_t> count_references(const records::reader& state, const content_id& id, std::size_t limit);
/// Whether an entry or an old version has this content.
result<bool> is_in_collection(const records::reader& state, const content_id& id);

/// The time of a change that follows the version `newest`. It is the clock's, unless that is behind `newest` because
/// the clocks of a cluster's members differ a little, or because it is evidently wrong. Otherwise `newest` was dated
/// by a clock that was ahead, and later versions do not inherit its time.
unix_ms time_after(const collection_entry& newest, const clock_reading& when);

/// The latest time that a clock has given to a version of the collection.
unix_ms latest_time_of(const version_totals& totals);

/// Adds and removes the old versions of one collection in a transaction, and keeps their totals. The transaction must
/// also update the collection's record, which orders concurrent changes.
class version_writer {
public:
  /// Both arguments outlive the writer.
  version_writer(version_totals& totals, transaction_builder& t) : totals_{totals}, t_{t} {}

  /// A number above all earlier ones of the collection. It follows the clock, so a restored backup repeats none.
  std::uint64_t next_sequence(unix_ms now);
  /// Keeps an entry that stops being current at `time`.
  void keep(collection_entry entry, unix_ms time, const clock_reading& when);
  /// Returns the marker. Without `with_id` it is the version "null".
  entry_version add_marker(const std::string& path, unix_ms now, bool with_id);
  /// Removes an old version for good.
  void erase(const entry_version& old, const release_permit& permit);
  /// Turns an old version back into the entry of its path, in place of `current`, which may be null.
  void restore(entry_version old, const collection_entry* current);

private:
  void add(const entry_version& old);
  void subtract(const entry_version& old);

  version_totals& totals_;
  transaction_builder& t_;
};

/// errc::forbidden if any version in the collection is locked. Reads every version if the collection has object lock.
status check_no_locks(const records::reader& state, const collection_id& id, const clock_reading& now,
                      bool bypass_governance = false);
/// The same for all collections of an owner.
status check_no_locks(const records::reader& state, const owner_id& owner, const clock_reading& now);
/// errc::forbidden if a locked version has this content.
status check_no_locks(const records::reader& state, const content_id& id, const clock_reading& now);

} // namespace weir::collections
