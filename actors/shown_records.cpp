#include "actors/shown_records.hpp"

#include <array>

namespace weir {

const shown_records& all_shown_records() {
  static const auto all = [] {
    shown_records rows;
    for (const auto& domain_rows :
         {shown_content_records(), shown_deal_records(), shown_ffs_records(), shown_account_records(),
          shown_credential_records(), shown_ipfs_records(), shown_collection_records(), shown_cluster_records(),
          shown_dataset_records(), shown_replication_records(), shown_queue_records()})
      rows.insert(rows.end(), domain_rows.begin(), domain_rows.end());
    return rows;
  }();
  return all;
}

const shown_record* find_shown_record(table_id table) {
  static const auto by_table = [] {
    std::array<const shown_record*, 256> rows{};
    for (const auto& row : all_shown_records())
      rows.at(static_cast<std::size_t>(row.table)) = &row;
    return rows;
  }();
  return by_table.at(static_cast<std::size_t>(table));
}

} // namespace weir
