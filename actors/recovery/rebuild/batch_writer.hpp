#pragma once
// Writes any number of records to a store that has no other writer, in transactions of a bounded size.
#include "storage/records/store.hpp"
#include "storage/records/transaction_builder.hpp"

namespace weir::recovery {

inline constexpr std::size_t full_batch_bytes = 2 << 20;

/// With an overhead, which also bounds the number of mutations in a batch.
inline std::size_t batched_size(const mutation& m) {
  return 64 + m.key.size() + (m.value ? m.value->size() : 0);
}

class batch_writer {
public:
  batch_writer(records::record_store& store, unix_ms time) : store_{store}, time_{time} {}

  /// The committed records, without the open batch.
  std::shared_ptr<const records::reader> state() const { return store_.snapshot(); }
  records::transaction_builder& batch() { return batch_; }
  /// Adds a row as it is. Do not mix it with `batch()` between two commits.
  status add_row(const mutation& row);

  status commit();
  status commit(transaction t);
  status commit_if_full();

  /// Calls `visit(state, record)` for each record of a table, and commits what it adds to the batch. `state` is from
  /// before the call, and may lack the changes of the last thousand calls.
  template <class R, class Visit>
  status for_each(Visit visit) {
    constexpr std::size_t page_size = 1000;
    WEIR_CHECK(commit());
    for (std::optional<typename records::table_of<R>::key_type> after;;) {
      const auto before = state();
      WEIR_TRY(const auto page, before->list<R>(page_size, after));
      if (page.empty())
        return {};
      for (const auto& row : page) {
        WEIR_CHECK(visit(*before, row.value));
        WEIR_CHECK(commit_if_full());
      }
      WEIR_CHECK(commit());
      after = records::table_of<R>::key(page.back().value);
    }
  }

  /// Stores each record for which `change(record)` returns true.
  template <class R, class Change>
  status change_each(Change change) {
    return for_each<R>([&](const records::reader&, const R& before) {
      if (auto after = before; change(after))
        batch_.put(after, &before);
      return status{};
    });
  }

  /// Erases each record for which `is_unwanted(state, record)`, a result<bool>, is true.
  template <class R, class Predicate>
  status erase_each(Predicate is_unwanted) {
    return for_each<R>([&](const records::reader& before, const R& record) -> status {
      WEIR_TRY(const bool unwanted, result<bool>{is_unwanted(before, record)});
      if (unwanted)
        batch_.erase(record);
      return {};
    });
  }

private:
  records::record_store& store_;
  unix_ms time_;
  records::transaction_builder batch_;
  transaction rows_;
  std::size_t measured_ = 0, size_ = 0; ///< mutations of the batch that are counted, and the bytes of both
};

} // namespace weir::recovery
