#include "storage/records/engine/group_changes.hpp"

#include "storage/records/derived_indexes.hpp"
#include "storage/records/engine/ordered_values.hpp"
#include "storage/records/format/layout.hpp"

#include <algorithm>
#include <utility>

namespace weir::records {

group_changes::known* group_changes::find(std::string_view place) {
  return const_cast<known*>(std::as_const(*this).find(place));
}

const group_changes::known* group_changes::find(std::string_view place) const {
  auto here = seen_.find(place);
  return here == seen_.end() ? nullptr : &*here;
}

std::string_view group_changes::copy(std::string_view text) {
  if (text.empty())
    return {};
  auto* to = static_cast<char*>(memory_.allocate(text.size(), 1));
  return {to, text.copy(to, text.size())};
}

group_changes::known& group_changes::learn(std::string_view place, entry found) {
  found.value = copy(found.value);
  return *seen_.emplace(copy(place), found).first;
}

void group_changes::write(committed_ptr made, std::span<known* const> records) {
  for (std::uint32_t i = 0; i < records.size(); ++i) {
    const auto& m = made->mutations[i];
    write(*records[i], m.value, made->rev, m.value && has_ordered_values(m.table) ? i + 1 : 0);
  }
  made_.push_back(std::move(made));
}

void group_changes::write_index(known& row, bool is_present, revision rev) {
  if (row.second.written != rev && row.second.at.has_value() != is_present)
    write(row, is_present ? std::optional{std::string_view{}} : std::nullopt, rev, 0);
}

revision group_changes::mark_written(known& row, revision rev) {
  if (row.second.written.value == 0)
    by_table_[layout::table_of_record(row.first)].rows.push_back(&row);
  return std::exchange(row.second.written, rev);
}

void group_changes::write(known& record, std::optional<std::string_view> value, revision rev, std::uint32_t slot) {
  auto& [place, now] = record;
  // A second mutation of it has the same "before"; what was not there is told by the revision of what comes next.
  if (mark_written(record, rev) != rev && now.at)
    put(layout::history_key(layout::table_of_record(place), layout::key_of_record(place), rev), now);
  else if (now.slot != 0)
    batch.Delete(value_reference{rev, now.slot}.place());
  now.slot = slot;
  if (!value) {
    batch.Delete({place.data(), place.size()});
    now.at.reset();
    return;
  }
  now.at = rev;
  now.value = *value;
  put(place, now);
  if (slot != 0) {
    const auto value_place = value_reference{rev, slot}.place();
    layout::seal_into(sealed_, value_place, *value);
    batch.Put(value_place, sealed_);
  }
}

void group_changes::put(std::string_view key, const entry& row) {
  if (row.slot == 0)
    put(key, row.value, *row.at);
  else
    put(key, value_reference{*row.at, row.slot}.encoded(), revision{0});
}

void group_changes::write_derived(known& row, const std::optional<std::string>& value, revision rev) {
  mark_written(row, rev);
  auto& [place, now] = row;
  now = {value ? std::optional{rev} : std::nullopt, value ? copy(*value) : std::string_view{}, rev};
  if (value)
    put(place, *value, rev);
  else
    batch.Delete({place.data(), place.size()});
}

void group_changes::put(std::string_view key, std::string_view value, revision record) {
  layout::seal_into(sealed_, key, value, record);
  batch.Put({key.data(), key.size()}, sealed_);
}

std::span<const group_changes::known* const> group_changes::written(std::string_view prefix,
                                                                    std::string_view after) const {
  const auto found = by_table_.find(layout::table_of_record(prefix));
  if (found == by_table_.end())
    return {};
  auto& [rows, sorted] = found->second;
  if (const std::lock_guard lock{sorting_}; sorted != rows.size()) {
    const auto rest = rows.begin() + static_cast<std::ptrdiff_t>(std::exchange(sorted, rows.size()));
    std::ranges::sort(rest, rows.end(), {}, &known::first);
    std::ranges::inplace_merge(rows, rest, {}, &known::first);
  }
  auto is_before = [&](const known* k) { return k->first < prefix || k->first <= after; };
  auto has_prefix = [&](const known* k) { return k->first.starts_with(prefix); };
  auto first = std::partition_point(rows.begin(), rows.end(), is_before);
  return {first, std::partition_point(first, rows.end(), has_prefix)};
}

status group_changes::scan_over(const std::function<status(const raw_visitor&)>& scan_base, table_id table,
                                const scan_range& range, const raw_visitor& visit) const {
  if (!by_table_.contains(table))
    return scan_base(visit);
  auto own = written(layout::record_key(table, range.prefix), layout::record_key(table, range.after));
  const auto next_key = [&own] { return layout::key_of_record(own.front()->first); };
  const auto visit_own = [&] {
    const auto& [place, now] = *std::exchange(own, own.subspan(1)).front();
    return !now.at || visit(layout::key_of_record(place), now.value, *now.at);
  };
  bool more = true;
  WEIR_CHECK(scan_base([&](std::string_view key, std::string_view value, revision rev) {
    while (more && !own.empty() && next_key() < key)
      more = visit_own();
    more = more && (!own.empty() && next_key() == key ? visit_own() : visit(key, value, rev));
    return more;
  }));
  while (more && !own.empty())
    more = visit_own();
  return {};
}

/// Skips what is rarely looked up: index rows, and new lines of logs.
void group_changes::remember(recent_records& in) const {
  for (const auto& [place, now] : seen_) {
    const auto table = layout::table_of_record(place);
    if (now.written.value != 0 && !is_index(table) && !(now.fresh && table == table_id::ffs_logs))
      in.put(place, now.at ? std::optional{now.value} : std::nullopt, now.written, now.slot);
  }
}

} // namespace weir::records
