#include "storage/records/key_filter.hpp"

#include "storage/records/engine.hpp"
#include "storage/records/layout.hpp"

#include <algorithm>

namespace weir::records {

namespace {

/// Not the many rows of jobs: their keys are given once, and nobody looks for one that is not there.
bool is_filtered(table_id table) {
  using enum table_id;
  return table != ffs_jobs && table != ffs_logs && table != ffs_cid_jobs && table != ffs_open_jobs;
}

} // namespace

void key_filter::insert(std::string_view place) {
  if (is_filtered(layout::table_of_record(place)))
    keys_.insert(std::hash<std::string_view>{}(place));
}

bool key_filter::may_have(std::string_view place) const {
  return !complete_[static_cast<std::size_t>(layout::table_of_record(place))]
         || keys_.may_have(std::hash<std::string_view>{}(place));
}

void key_filter::missed(std::string_view place, leveldb::DB& in) {
  constexpr std::size_t at_once = 256;
  const auto table = layout::table_of_record(place);
  auto& complete = complete_[static_cast<std::size_t>(table)];
  if (!is_filtered(table) || complete)
    return;
  std::unique_lock alone{learning_, std::try_to_lock};
  if (!alone || learnt_ > keys_.good_for)
    return;
  auto how = checked(nullptr);
  how.fill_cache = false;
  const std::unique_ptr<leveldb::Iterator> at{in.NewIterator(how)};
  const auto prefix = layout::record_key(table, {});
  auto in_table = [&] { return at->Valid() && at->key().starts_with(prefix); };
  at->Seek(std::max(prefix, next_[table]));
  for (const auto enough = learnt_ + at_once; in_table() && learnt_ < enough; at->Next(), ++learnt_)
    insert(view(at->key()));
  if (!at->status().ok())
    return; // a damaged record is not one that is not there
  if (in_table())
    next_[table] = view(at->key());
  else
    complete = true;
}

} // namespace weir::records
