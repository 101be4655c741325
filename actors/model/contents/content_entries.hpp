#pragma once
// The entries that collections have for a content. They are removed in the transaction that removes the content.
#include "actors/model/contents/clock_reading.hpp"
#include "actors/support/committer.hpp"
#include "actors/support/release_permit.hpp"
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
/// Removes the entries and old versions that have the content, for the transaction that removes it. In a collection
/// with versions, an entry leaves a delete marker.
status remove_entries_of(const records::reader& state, const content_id& id, const release_permit& permit,
                         const clock_reading& now, transaction_builder& t);

} // namespace weir::collections
