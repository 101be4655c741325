#pragma once
// Which records the catalog holds, and which of their changes are worth a piece.
#include "storage/records/store.hpp"

namespace weir::recovery {

/// Every shared table, with its indexes, except those that describe this node's machines or one running request.
bool is_in_catalog(table_id table);

/// Whether the transaction changes contents, names, owners, credentials or settings, or places data where no part says
/// so. The progress of deals, checks and jobs does not count. `newest` includes the transaction. errc::compacted.
result<bool> has_counted_change(const records::record_store& store, const records::reader& newest,
                                const committed& transaction);

} // namespace weir::recovery
