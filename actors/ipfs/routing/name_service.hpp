#pragma once
// The `names` service owns the IPNS keys and records, which are the operator's, and answers the requests of
// name_requests.hpp. A record is committed before it is sent to the network, where the announcer keeps it alive.
//
// It signs each of the node's own records again when half of its lifetime has passed, and deletes the records of other
// signers when they expire. The key of that work is the name. Its due time follows from the record.
#include "actors/ipfs/routing/routing_parts.hpp"
#include "actors/support/service/service.hpp"

namespace weir::routing {

std::shared_ptr<service> make_name_service(routing_parts parts);

/// These add the change and its event to `t`.
void store_name(transaction_builder& t, const std::optional<stored<ipns_record>>& before, const ipns_record& record);
void remove_name(transaction_builder& t, const stored<ipns_record>& record);

} // namespace weir::routing
