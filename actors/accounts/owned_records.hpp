#pragma once
// The step of deleting an owner that users and FFS instances have in common.
#include "actors/support/committer.hpp"

namespace weir::accounts {

/// Removes some of the owner's jobs, fetches, pin objects, replications, data sets, S3 keys, share links and
/// collections. The transaction is empty when none is left. The services of data sets and replications delete the
/// files and rows of those that are marked as removed.
result<transaction_builder> remove_some_owned(const records::reader& state, const owner_id& owner);

/// Removes a content of an owner who is being deleted, also one of a data set or a replication.
result<transaction_builder> remove_owned_content(const records::reader& state, const owner_id& owner,
                                                 const content_id& id, epoch now, unix_ms time);

} // namespace weir::accounts
