#pragma once
// Turns the changes and events of groups into those of their members, for readers of the journal.
#include "storage/records/store.hpp"

namespace weir::records {

bool is_content_event(event_kind kind);
/// Whether the event stands for all members of a group. Its subject is then the key of the set.
bool is_set_event(const event& e);
/// The event as `member` has it.
event event_for_member(const event& set_event, const content& member);
/// A member's event as its group stores it.
event event_for_group(event e, const group_id& group);
/// The contents that a set event of this revision stands for. It reads only an index.
result<std::vector<content_id>> subjects_of(const record_store& store, const event& set_event, revision at);
result<bool> has_subject(const record_store& store, const event& set_event, revision at, const std::string& subject);

/// Whether `expand` would change the transaction.
bool needs_expansion(const committed& entry);
/// The transaction as it would be without groups: an event and a whole content row for each member, and no rows of
/// groups. errc::compacted if the store no longer has its revision.
result<committed_ptr> expand(const record_store& store, committed_ptr entry);

} // namespace weir::records
