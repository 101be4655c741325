#pragma once
// Finds the oldest change that the catalog lacks.
#include "storage/records/store.hpp"

#include <atomic>

namespace weir::recovery {

/// When the transaction was committed. Time 0 if the journal no longer has it.
result<unix_ms> time_of_revision(const records::record_store& store, revision at);

/// The time of the first counted change after the part, or nothing if there is none. Time 0 if the journal cannot tell.
///
/// It blocks. A local table keeps how far the journal was read, so each transaction is read once, and a journal that is
/// compacted later does not look like a change.
result<std::optional<unix_ms>> first_change_after(records::record_store& store, const catalog_part& part,
                                                  const std::atomic<bool>& stopping);

/// Whether the error means that a range of the journal is gone or damaged.
inline bool is_journal_gap(const error& e) {
  return e.code == errc::compacted || e.code == errc::corrupt;
}

} // namespace weir::recovery
