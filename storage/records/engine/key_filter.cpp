#include "storage/records/engine/key_filter.hpp"

#include "storage/records/derived_indexes.hpp"
#include "storage/records/engine/engine.hpp"
#include "storage/records/format/layout.hpp"

#include <algorithm>

namespace weir::records {

namespace {

/// Excludes the many rows of jobs and indexes, which are rarely looked up when they are absent.
bool is_filtered(table_id table) {
  using enum table_id;
  return table != ffs_jobs && table != ffs_logs && !is_index(table);
}

} // namespace

void key_filter::insert(std::string_view place) {
  if (!is_filtered(layout::table_of_record(place)))
    return;
  const auto hash = std::hash<std::string_view>{}(place);
  if (contains(hash))
    return;
  const auto number = inserted_.fetch_add(1);
  if (number < small_.good_for)
    small_.insert(hash);
  else if (number < small_.good_for + medium_.good_for)
    medium_.insert(hash);
  else
    large_.insert(hash);
}

bool key_filter::contains(std::uint64_t hash) const {
  const auto count = inserted_.load();
  return small_.may_have(hash) || (count > small_.good_for && medium_.may_have(hash))
         || (count > small_.good_for + medium_.good_for && large_.may_have(hash));
}

bool key_filter::may_have(std::string_view place) const {
  return !complete_[static_cast<std::size_t>(layout::table_of_record(place))]
         || contains(std::hash<std::string_view>{}(place));
}

void key_filter::missed(std::string_view place, leveldb::DB& in) {
  // Learning then costs about as much as the misses themselves.
  constexpr std::size_t misses_per_step = 64, at_once = 2048;
  const auto table = layout::table_of_record(place);
  auto& complete = complete_[static_cast<std::size_t>(table)];
  if (!is_filtered(table) || complete || ++misses_[static_cast<std::size_t>(table)] % misses_per_step != 0)
    return;
  std::unique_lock alone{learning_, std::try_to_lock};
  if (!alone || inserted_ > 2 * large_.good_for)
    return;
  auto how = checked(nullptr);
  how.fill_cache = false;
  const std::unique_ptr<leveldb::Iterator> at{in.NewIterator(how)};
  const auto prefix = layout::record_key(table, {});
  auto in_table = [&] { return is_on_row(*at) && at->key().starts_with(prefix); };
  at->Seek(std::max(prefix, next_[table]));
  for (auto left = at_once; in_table() && left > 0; at->Next(), --left)
    insert(view(at->key()));
  if (!at->status().ok())
    return; // a damaged record is not one that is not there
  if (in_table())
    next_[table] = view(at->key());
  else
    complete = true;
}

} // namespace weir::records
