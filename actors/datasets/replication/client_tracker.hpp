#pragma once
// Follows the deals of client addresses, whoever made them. Deal ids come from the market's final events and from a
// chain explorer. Everything else about a deal is read from the chain.
//
// in:  client.tracked; ticks; reconcile_key with the text of an address
// out: tracked_client, tracked_deal; client.changed
// Survives a restart: the deals, and the height up to which events were read.

#include "actors/support/service/service.hpp"
#include "actors/support/service/service_id.hpp"
#include "messages/actors/chain.hpp"
#include "messages/actors/dataset_backends.hpp"

namespace weir::service_ids {
inline constexpr service_id client_tracker{"client_tracker", actor_placement::leader_only};
} // namespace weir::service_ids

namespace weir::datasets {

std::shared_ptr<service> make_client_tracker(chain_actor chain, std::shared_ptr<const dataset_backends> backends);

} // namespace weir::datasets
