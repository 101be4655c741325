#pragma once
// What an append-only key may do to collections. Other callers pass every check. The errors are errc::forbidden.
#include "actors/model/contents/entry_attributes.hpp"
#include "actors/support/committer.hpp"
#include "actors/support/service/access.hpp"
#include "messages/types/collections.hpp"

namespace weir::collections {

/// Refuses a collection that does not keep versions now. Call it to refuse an upload before its body is read.
status check_may_write(const caller& who, const records::reader& state, const collection_id& id);
status check_may_remove_version(const caller& who);
/// Refuses a lock beyond the default retention of a version written at that time, unless the operator has allowed it.
status check_may_lock(const caller& who, const records::reader& state, const collection_id& id,
                      const version_lock& lock, unix_ms written);

/// Checks a complete edit that was built on `state`, whichever request has built it, and protects the versions that it
/// replaces from retention and lifecycle rules. It records the writer if the caller has a grant.
status enforce_append_only(const caller& who, const records::reader& state, transaction_builder& t);

} // namespace weir::collections
