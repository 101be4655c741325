#pragma once
// Commits changes to collections. Changes that arrive while a commit is under way share the next transaction, so
// concurrent writers to one collection do not conflict on its record.
//
// in:  functions that build a transaction, such as those of entries.hpp
// out: their transactions, in the order of arrival; an error of one does not affect the others
// Survives a restart: nothing but the records.
#include "actors/support/domain.hpp"
#include "messages/actors/collections.hpp"

namespace weir {

collection_editor_actor spawn_collection_editor(caf::actor_system& system, const domain& d);

} // namespace weir
