#include "actors/recovery/browse/catalog_rows.hpp"

#include "storage/records/derived_indexes.hpp"

#include <algorithm>
#include <ranges>

namespace weir::recovery {

void catalog_rows::derive_indexes() const {
  for (std::size_t number = 0; number < tables_.size(); ++number) {
    const auto table = static_cast<table_id>(number);
    if (!records::is_indexed(table))
      continue;
    for (const auto& each : rows_of(table))
      for (auto& [index, key] : records::index_of_row(table, each.key, each.value))
        tables_[std::to_underlying(index)].rows.push_back({std::move(key)});
  }
}

const std::vector<catalog_rows::row>& catalog_rows::rows_of(table_id table) const {
  if (records::is_index(table))
    std::call_once(indexed_, [this] { derive_indexes(); });
  auto& found = tables_[std::to_underlying(table)];
  std::call_once(found.sorted, [&rows = found.rows] {
    const auto unsorted = std::ranges::is_sorted_until(rows, {}, &row::key); // a base is sorted
    std::ranges::stable_sort(unsorted, rows.end(), {}, &row::key);
    std::ranges::inplace_merge(rows, unsorted, {}, &row::key);
    for (std::size_t i = 1; i < rows.size(); ++i)
      if (rows[i - 1].key == rows[i].key)
        rows[i - 1].is_deleted = true;
    std::erase_if(rows, [](const row& each) { return each.is_deleted; });
  });
  return found.rows;
}

result<std::optional<records::raw_record>> catalog_rows::find_raw(table_id table, std::string_view key) const {
  const auto& rows = rows_of(table);
  const auto found = std::ranges::lower_bound(rows, key, {}, &row::key);
  if (found == rows.end() || found->key != key)
    return std::optional<records::raw_record>{};
  return std::optional{records::raw_record{found->value, at()}};
}

status catalog_rows::scan_raw(table_id table, const records::scan_range& range,
                              const records::raw_visitor& visit) const {
  const auto& rows = rows_of(table);
  auto next = range.after.empty() || range.after < range.prefix
                  ? std::ranges::lower_bound(rows, range.prefix, {}, &row::key)
                  : std::ranges::upper_bound(rows, range.after, {}, &row::key);
  while (next != rows.end() && next->key.starts_with(range.prefix) && visit(next->key, next->value, at()))
    ++next;
  return {};
}

} // namespace weir::recovery
