#pragma once
// Repairs the record store of a stopped node and reports everything that the repair gives up.
#include "storage/records/store.hpp"

namespace weir::records {

struct repair_loss {
  /// "transactions", "incomplete-write", "history", "webhook-events", "journal" or "local-tables".
  std::string kind;
  revision first, last; ///< the revisions concerned; 0 where that does not apply
  std::string message;
};

/// Filled step by step, so that it also describes a repair that failed halfway.
struct repair_report {
  std::vector<std::string> actions; ///< steps that lost nothing
  std::vector<repair_loss> losses;
};

enum class repair_mode : std::uint8_t {
  keep_transactions, ///< fail with errc::corrupt rather than give up a transaction that only the journal has
  salvage,           ///< give up the unreadable transactions, apply all others and rebuild the indexes
};

/// Corrects single wrong bytes in the journal, repairs or rebuilds damaged tables, and drops the history up to damage
/// that remains in the journal (see mend.hpp). Returns the open store.
result<std::unique_ptr<record_store>> repair(const std::filesystem::path& folder, repair_mode mode, unix_ms now,
                                             repair_report& report);

/// A salvage that gives up transactions creates this file first. A member of a cluster then copies the records again.
inline std::filesystem::path salvage_mark(const std::filesystem::path& folder) {
  return folder / "salvaged";
}

/// Describes the incomplete write at the end of the journal that opening the store would discard; empty if there is
/// none, or if the journal cannot be read.
std::string incomplete_write(const std::filesystem::path& folder);

} // namespace weir::records
