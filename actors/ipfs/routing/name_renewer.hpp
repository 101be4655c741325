#pragma once
// Signs each of the node's own IPNS records again when half of its lifetime has passed, and deletes the records of
// other signers when they expire. The announcer then publishes the new record.
//
// In:  the journal.
// Out: transactions on `ipns_record`.
// The due times follow from the records, so a restart loses nothing.
#include "actors/ipfs/routing/routing_parts.hpp"
#include "actors/support/subscription.hpp"

namespace weir::routing {

using name_renewer_actor = caf::typed_actor<follows_log>;

name_renewer_actor spawn_name_renewer(caf::actor_system& system, const domain& d, const record_signer& sign);

/// These add the change and its event to `t`.
void store_name(transaction_builder& t, const std::optional<stored<ipns_record>>& before, const ipns_record& record);
void remove_name(transaction_builder& t, const stored<ipns_record>& record);

} // namespace weir::routing
