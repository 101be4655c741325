#include "actors/recovery/rebuild/catalog_coverage.hpp"

#include "storage/hash/digest.hpp"

#include <algorithm>
#include <cstring>

namespace weir::recovery {

namespace {

std::uint64_t hash_of_row_key(table_id table, const std::string& key) {
  const auto digest = sha2_256(as_bytes(static_cast<char>(table) + key));
  std::uint64_t hash = 0;
  std::memcpy(&hash, digest.data(), sizeof hash);
  return hash;
}

} // namespace

bool precedes(const encrypted::name_list_header& list, const catalog_part& part) {
  if (list.lineage == part.lineage)
    return list.at <= part.through;
  if (list.generation == 0 || list.generation == part.generation)
    return list.time <= part.time;
  return list.generation < part.generation;
}

catalog_coverage::catalog_coverage(std::vector<catalog_part> applied) : applied_{std::move(applied)} {
  for (std::size_t i = 0; i < applied_.size(); ++i) {
    const auto& part = applied_[i];
    if (i == 0 ? !part.is_base() : part.lineage != applied_[i - 1].lineage || part.after > applied_[i - 1].through)
      break;
    if (part.is_complete())
      exact_ = i + 1;
  }
}

void catalog_coverage::add_row(std::size_t part, const mutation& row) {
  constexpr std::array listed{table_id::contents,           table_id::placements,
                              table_id::collections,        table_id::collection_policies,
                              table_id::collection_entries, table_id::entry_versions};
  if (std::ranges::find(listed, row.table) != listed.end())
    last_parts_[hash_of_row_key(row.table, row.key)] = part;
}

bool catalog_coverage::covers(const encrypted::name_list_header& list) const {
  return exact_ > 0 && precedes(list, applied_[exact_ - 1]);
}

bool catalog_coverage::has_later_row(const encrypted::name_list_header& list, table_id table,
                                     const std::string& key) const {
  const auto found = last_parts_.find(hash_of_row_key(table, key));
  return found != last_parts_.end() && precedes(list, applied_[found->second]);
}

} // namespace weir::recovery
