#pragma once
// Transactions that change the policy of a collection, and what the policy means for new contents.
#include "actors/collections/policy_requests.hpp"
#include "actors/collections/version_changes.hpp"

namespace weir::collections {

/// Writes no record for a policy that has only defaults.
result<transaction_builder> change_policy(const records::reader& state, const caller& who, const collection& target,
                                          const policy_change& change, bool is_new);
/// Gives a new collection the node's default.
status add_default_policy(const records::reader& state, const collection& made, transaction_builder& t);
/// Stores the node's default. The transaction is empty if that has not changed.
result<transaction_builder> set_default_policy(const records::reader& state, const version_options& given);
/// Removes the policy, the documents and the totals of a collection that has no versions left.
status remove_policy(const records::reader& state, const collection_id& id, transaction_builder& t);

/// The number of copies of a content that is uploaded into the collection.
std::uint32_t copies_for(const collection_policy& policy);
/// One step of giving the contents that the collection owns its number of copies. It covers the paths after `after`,
/// and sets `next` for the following step, or clears it at the end. A locked content loses no copy.
result<transaction_builder> apply_copies(const records::reader& state, const collection_id& id,
                                         const std::string& after, const change_time& now, std::string& next);

} // namespace weir::collections
