#pragma once
// Turns the changes and events of groups into those of their members, for readers of the journal.
#include "storage/records/store.hpp"

namespace weir::records {

/// Whether the event stands for all members of a group. Its subject is then the key of the set.
bool is_set_event(const event& e);
/// The event as `member` has it.
event event_for_member(const event& set_event, const content& member);

/// Whether `expand` would change the transaction.
bool needs_expansion(const committed& entry);
/// The transaction as it would be without groups: an event and a whole content row for each member, and no rows of
/// groups. errc::compacted if the store no longer has its revision.
result<committed_ptr> expand(const record_store& store, committed_ptr entry);

} // namespace weir::records
