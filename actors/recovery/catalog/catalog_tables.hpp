#pragma once
// Which records the catalog holds, and which of their changes are worth a piece.
#include "storage/records/store.hpp"

namespace weir::recovery {

/// Every shared table except the indexes and those that describe this node's machines or one running request.
bool is_in_catalog(table_id table);

/// Whether the transaction changes contents, names, owners, credentials or settings, or places data where no part says
/// so. The progress of deals, checks and jobs does not count. `newest` includes the transaction. errc::compacted.
result<bool> has_counted_change(const records::record_store& store, const records::reader& newest,
                                const committed& transaction);

/// Whether a user made the transaction. What an unattended node does, such as packing, pruning and storing its options,
/// does not count. errc::compacted.
result<bool> has_user_change(const records::record_store& store, const committed& transaction);

/// Whether the transaction takes access away that a recovery without it would give back. errc::compacted.
result<bool> withdraws_access(const records::record_store& store, const committed& transaction);

/// The fields that say what a content, a data set or an FFS CID is called and what it holds.
result<std::string> naming_fields(table_id table, const std::string& value);

} // namespace weir::recovery
