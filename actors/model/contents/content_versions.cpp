#include "actors/model/contents/content_versions.hpp"

#include <algorithm>

namespace weir::collections {

namespace {

constexpr std::uint64_t sequence_numbers_per_ms = 1024;

/// The longest time that a rule can mean whose record does not say how it was written.
std::uint64_t longest_reading(std::uint64_t seconds) {
  constexpr std::uint64_t minute = 60, hour = 3600, day = 24 * hour;
  // Whole hours were more probably given as such, and a day has too many minutes for a number of months.
  const bool may_be_months = seconds % minute == 0 && seconds % hour != 0 && seconds < day;
  return may_be_months ? std::min<std::uint64_t>(seconds / minute * 31 * day, retention_rule::max_within_s) : seconds;
}

} // namespace

void set_within(collection_policy& policy, std::uint64_t seconds) {
  policy.keep.within_s = seconds;
  policy.max_within_s = longest_reading(seconds) == seconds ? 0 : seconds;
}

result<collection_policy> policy_of(const records::reader& state, const collection_id& id) {
  WEIR_TRY(auto found, state.find<collection_policy>(id));
  auto policy = found ? std::move(found->value) : collection_policy{id};
  const auto seconds = policy.keep.within_s;
  set_within(policy, policy.max_within_s != 0 ? std::max(policy.max_within_s, seconds) : longest_reading(seconds));
  return policy;
}

result<version_totals> totals_of(const records::reader& state, const collection_id& id) {
  WEIR_TRY(auto found, state.find<version_totals>(id));
  return found ? std::move(found->value) : version_totals{id};
}

result<std::vector<entry_version>> versions_of(const records::reader& state, const content_id& id) {
  std::vector<entry_version> found;
  WEIR_TRY(const auto keys, state.keys<records::content_versions>(id));
  for (const auto& key : keys) {
    WEIR_TRY(auto old, state.get<entry_version>({std::get<1>(key), std::get<2>(key), std::get<3>(key)}));
    found.push_back(std::move(old.value));
  }
  return found;
}

result<std::size_t> count_references(const records::reader& state, const content_id& id, std::size_t limit) {
  std::size_t count = 0;
  for (const auto table : {records::content_entries::id, records::content_versions::id})
    if (count < limit)
      WEIR_CHECK(state.scan_raw(table, {records::encode_prefix(id), {}},
                                [&](std::string_view, std::string_view, revision) { return ++count < limit; }));
  return count;
}

result<bool> is_in_collection(const records::reader& state, const content_id& id) {
  WEIR_TRY(const auto count, count_references(state, id, 1));
  return count != 0;
}

unix_ms time_after(const collection_entry& newest, const clock_reading& when) {
  const unix_ms start_of_2020{1'577'836'800'000}; // a clock that has lost its setting is before this
  const auto earliest = newest.modified.value - clock_reading::tolerance_ms;
  const bool is_confirmed = when.head && when.head->value >= earliest && lead_when_written(newest) == 0;
  const bool keeps_order = when.time.value >= earliest || is_confirmed || when.time < start_of_2020;
  return keeps_order ? std::max(when.time, newest.modified) : when.time;
}

unix_ms latest_time_of(const version_totals& totals) {
  return unix_ms{static_cast<std::int64_t>(totals.last_sequence / sequence_numbers_per_ms)};
}

std::uint64_t version_writer::next_sequence(unix_ms now) {
  const auto by_clock = static_cast<std::uint64_t>(std::max<std::int64_t>(now.value, 0)) * sequence_numbers_per_ms;
  totals_.last_sequence = std::max(totals_.last_sequence + 1, by_clock);
  t_.put(totals_);
  return totals_.last_sequence;
}

void version_writer::keep(collection_entry entry, unix_ms time, const clock_reading& when) {
  const auto own = sequence_in(version_id_of(entry)).value_or(0);
  // Without a head, nothing shows which of the two times is wrong, and the later one keeps the version longer.
  const auto replaced = when.head ? time : std::max(time, entry.modified);
  entry_version old{std::move(entry), own != 0 ? own : next_sequence(time)};
  record_replacement(old, replaced, when);
  add(old);
}

entry_version version_writer::add_marker(const std::string& path, unix_ms now, bool with_id) {
  entry_version marker{{totals_.collection, path}, next_sequence(now), true};
  marker.entry.modified = now;
  set_version_id(marker.entry.headers, with_id ? marker.sequence : 0);
  add(marker);
  return marker;
}

void version_writer::erase(const entry_version& old, const release_permit& /* permit */) {
  subtract(old);
}

void version_writer::restore(entry_version old, const collection_entry* current) {
  subtract(old);
  clear_replacement(old);
  t_.put(old.entry, current);
}

void version_writer::subtract(const entry_version& old) {
  totals_.versions -= std::min<std::uint64_t>(totals_.versions, 1);
  totals_.size -= std::min(totals_.size, old.entry.size);
  t_.erase(old).put(totals_);
}

void version_writer::add(const entry_version& old) {
  ++totals_.versions;
  totals_.size += old.entry.size;
  t_.put(old).put(totals_);
}

status check_no_locks(const records::reader& state, const collection_id& id, const clock_reading& now,
                      bool bypass_governance) {
  WEIR_TRY(const auto policy, policy_of(state, id));
  if (!policy.object_lock)
    return {};
  status unlocked;
  auto check = [&](const collection_entry& entry) {
    if (unlocked)
      unlocked = check_unlocked(entry, now, bypass_governance);
    return unlocked.ok();
  };
  const records::scan_range all{records::encode_prefix(id), {}};
  WEIR_CHECK(state.each<collection_entry>([&](const stored<collection_entry>& row) { return check(row.value); }, all));
  WEIR_CHECK(state.each<entry_version>([&](const stored<entry_version>& row) { return check(row.value.entry); }, all));
  return unlocked;
}

status check_no_locks(const records::reader& state, const owner_id& owner, const clock_reading& now) {
  status unlocked;
  auto check = [&](const stored<collection_name>& row) {
    unlocked = check_no_locks(state, row.value.id, now);
    return unlocked.ok();
  };
  WEIR_CHECK(state.each<collection_name>(check, {records::encode_prefix(owner), {}}));
  return unlocked;
}

status check_no_locks(const records::reader& state, const content_id& id, const clock_reading& now) {
  WEIR_TRY(const auto entries, entries_of(state, id));
  for (const auto& entry : entries)
    WEIR_CHECK(check_unlocked(entry, now));
  WEIR_TRY(const auto versions, versions_of(state, id));
  for (const auto& old : versions)
    WEIR_CHECK(check_unlocked(old.entry, now));
  return {};
}

} // namespace weir::collections
