#pragma once
// The rows of a catalog in memory, for reading them without a data folder.
#include "messages/types/transaction.hpp"
#include "storage/records/reader.hpp"

#include <array>
#include <mutex>
#include <utility>
#include <vector>

namespace weir::recovery {

/// Add all rows first; after that any thread may read. A table is sorted, and the indexes are derived, on first use.
class catalog_rows final : public records::reader {
public:
  /// A later row replaces or deletes an earlier one with its key.
  void add(const mutation& row) {
    tables_[std::to_underlying(row.table)].rows.push_back({row.key, row.value.value_or(""), !row.value});
  }

  revision at() const override { return revision{1}; }
  result<std::optional<records::raw_record>> find_raw(table_id table, std::string_view key) const override;
  status scan_raw(table_id table, const records::scan_range& range, const records::raw_visitor& visit) const override;

private:
  struct row {
    std::string key, value{};
    bool is_deleted = false;
  };
  struct table_rows {
    std::vector<row> rows;
    std::once_flag sorted;
  };

  const std::vector<row>& rows_of(table_id table) const;
  void derive_indexes() const;

  mutable std::array<table_rows, UINT8_MAX + 1> tables_;
  mutable std::once_flag indexed_;
};

} // namespace weir::recovery
