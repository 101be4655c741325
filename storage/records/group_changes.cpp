#include "storage/records/group_changes.hpp"

#include "storage/records/layout.hpp"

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
  for (std::size_t i = 0; i < records.size(); ++i)
    write(made->mutations[i], *records[i], made->rev);
  made_.push_back(std::move(made));
}

void group_changes::write(const mutation& m, known& record, revision rev) {
  auto& [place, now] = record;
  // A second mutation of it has the same "before"; what was not there is told by the revision of what comes next.
  if (std::exchange(now.written, rev) != rev && now.at)
    put(layout::history_key(m.table, m.key, rev), now.value, *now.at);
  if (m.value) {
    put(place, *m.value, rev);
    now.at = rev;
    now.value = *m.value;
  } else {
    batch.Delete({place.data(), place.size()});
    now.at.reset();
  }
}

void group_changes::write_derived(known& row, const std::optional<std::string>& value, revision rev) {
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
  std::call_once(sorted_, [this] {
    for (auto& record : seen_)
      if (record.second.written.value != 0)
        in_order_.push_back(&record);
    std::ranges::sort(in_order_, {}, &known::first);
  });
  auto is_before = [&](const known* k) { return k->first < prefix || k->first <= after; };
  auto has_prefix = [&](const known* k) { return k->first.starts_with(prefix); };
  auto first = std::partition_point(in_order_.begin(), in_order_.end(), is_before);
  return {first, std::partition_point(first, in_order_.end(), has_prefix)};
}

/// Of what is new some is hardly ever read: lines of logs, keys of indexes.
void group_changes::remember(recent_records& in) const {
  for (auto& [place, now] : seen_) {
    bool hardly_read = now.fresh && (now.value.empty() || layout::table_of_record(place) == table_id::ffs_logs);
    if (now.written.value != 0 && !hardly_read)
      in.put(place, now.at ? std::optional{now.value} : std::nullopt, now.written);
  }
}

} // namespace weir::records
