#pragma once
// Transactions on public roots. To make something public, send `publish_root`, which also waits for the index.
#include "actors/model/ipfs/tables.hpp"
#include "actors/support/committer.hpp"

namespace weir {

/// The owner as the API and events name it.
owner_id user_of(const public_root& root);
/// False once its content has been removed. The indexer deletes such a record a moment later.
result<bool> is_in_force(const records::reader& state, const public_root& root);
/// The declarations of this CID in either version, without those of removed contents.
result<std::vector<stored<public_root>>> find_public_roots(const records::reader& state, const cid& root);

/// Adds the record to `t`, unless it exists. The caller has checked that its content or pin does.
status add_public_root(const records::reader& state, const public_root& root, transaction_builder& t);
void remove_public_root(const stored<public_root>& root, transaction_builder& t);

} // namespace weir
