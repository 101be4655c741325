#pragma once
// The entries that collections have for a content. They are removed in the transaction that removes the content.
#include "actors/support/committer.hpp"
#include "messages/types/collections.hpp"

namespace weir::collections {

/// errc::not_found.
result<stored<collection>> get_collection(const records::reader& state, const collection_id& id);
/// errc::not_found.
result<stored<collection_entry>> get_entry(const records::reader& state, const collection_id& id,
                                           const std::string& path);
/// Every entry that has this content, in any collection.
result<std::vector<collection_entry>> entries_of(const records::reader& state, const content_id& id);

/// Subtracts the entry from the collection's totals.
void uncount(collection& c, const collection_entry& entry);
/// For the transaction that removes the content.
status remove_entries_of(const records::reader& state, const content_id& id, transaction_builder& t);

} // namespace weir::collections
