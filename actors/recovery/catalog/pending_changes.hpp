#pragma once
// Finds the oldest change that the catalog lacks.
#include "storage/records/store.hpp"

#include <atomic>

namespace weir::recovery {

/// When the transaction was committed. Time 0 if the journal no longer has it.
result<unix_ms> time_of_revision(const records::record_store& store, revision at);

/// Visits the transactions after `after`, up to `until`, while `visit` returns true.
status each_transaction(const records::record_store& store, revision after, revision until,
                        const std::atomic<bool>& stopping,
                        const std::function<result<bool>(const committed_ptr&)>& visit);

struct first_change {
  std::optional<unix_ms> time; ///< nothing if there is none; 0 if the journal cannot tell
  revision unchanged_until;
};

/// The first counted change after the part.
///
/// It blocks. A local table keeps how far the journal was read, so each transaction is read once, and a journal that is
/// compacted later does not look like a change.
result<first_change> first_change_after(records::record_store& store, const catalog_part& part,
                                        const std::atomic<bool>& stopping);

/// The last transaction after `after`, up to `until`, that takes access away; 0 if there is none. It blocks. A range
/// that the journal no longer has is skipped.
result<revision> last_withdrawal(const records::record_store& store, revision after, revision until,
                                 const std::atomic<bool>& stopping);

/// Whether the error means that a range of the journal is gone or damaged.
inline bool is_journal_gap(const error& e) {
  return e.code == errc::compacted || e.code == errc::corrupt;
}

} // namespace weir::recovery
