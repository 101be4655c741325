#pragma once
// Ends the time for which a provider is avoided after a failure: early for a renewal, or at once for the operator.
#include "actors/model/providers/select.hpp"
#include "actors/support/committer.hpp"

namespace weir {

/// If the selection lacks providers only because they are banned, their bans end within `max_ban`.
result<transaction_builder> shorten_needed_bans(const records::reader& state, selection_request wanted,
                                                const selection_limits& limits, epoch_delta max_ban, epoch now);

/// Forgets the provider's failed deals and retrieval checks, and the back-off of each replication.
result<transaction_builder> lift_ban(const records::reader& state, const address& id);

} // namespace weir
