#pragma once
// Share links follow their file when it is moved, and end when it is deleted.
#include "actors/model/credentials/tables.hpp"
#include "storage/records/transaction_builder.hpp"

namespace weir::credentials {

/// Revokes the links to the entry's path, including those to the versions that it has replaced, unless
/// `only_this_version`.
status revoke_links_to(const records::reader& state, const owner_id& owner, const collection_entry& deleted,
                       bool only_this_version, records::transaction_builder& t);
/// Apply it before `from` is deleted.
result<records::transaction_builder> move_links(const records::reader& state, const owner_id& owner,
                                                const collection_entry& from, const collection_entry& to);

/// Finds the deletions that left the link's record: by an earlier release, by the removal of a content, or at the
/// moment when the link was created.
result<bool> is_file_deleted(const records::reader& state, const share_link& link);

} // namespace weir::credentials
