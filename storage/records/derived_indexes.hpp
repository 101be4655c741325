#pragma once
// The rows of the index tables follow from the records. The store derives them when it applies a transaction, so the
// journal, the catalog and a cluster's log need not hold them. They have revisions and history like records.
#include "storage/records/reader.hpp"

#include <span>

namespace weir::records {

inline constexpr std::array index_tables{table_id::piece_contents,   table_id::piece_deals,   table_id::bucket_contents,
                                         table_id::cid_contents,     table_id::ffs_cid_jobs,  table_id::ffs_open_jobs,
                                         table_id::ffs_due,          table_id::content_order, table_id::content_entries,
                                         table_id::content_versions, table_id::group_members, table_id::group_index};

bool is_index(table_id table);
/// Whether the records of the table have index rows.
bool is_indexed(table_id table);

/// Removes the index rows that a `transaction_builder` has added. A transaction that writes only indexes, as a repair
/// does, keeps them.
void drop_index_rows(std::vector<mutation>& mutations);

/// The result of `index_of` for a stored row; empty if the row cannot be decoded.
index_keys index_of_row(table_id table, std::string_view key, std::string_view row);

/// Such a placement has no row in `piece_contents`, because the group is indexed by its piece.
result<bool> is_placement_of_member(const reader& state, std::string_view key);

/// What a transaction does to its indexed records. It refers to the mutations.
class record_changes {
public:
  struct change {
    const mutation* last = nullptr;
    std::optional<std::string> before;

    /// No other row can refer to the record yet.
    bool is_fresh() const { return last->fresh && !before; }
  };

  static result<record_changes> read(const reader& before, std::span<const mutation> mutations);

  /// In the order of table and key.
  const std::vector<change>& all() const { return changes_; }
  /// Null if the transaction does not write the record.
  const change* find(table_id table, std::string_view key) const;

private:
  std::vector<change> changes_;
};

/// The index rows that the changes put and delete, each once. A row to delete may be absent.
result<std::vector<mutation>> derive_index_rows(const reader& before, const record_changes& changes);
result<std::vector<mutation>> derive_index_rows(const reader& before, std::span<const mutation> mutations);

} // namespace weir::records
