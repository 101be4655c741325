#pragma once
// The service that owns this node's copies of blocks and pieces, and brings each to its wanted state. Its requests are
// in actors/store/holdings/local_store_requests.hpp.
//
//   present    content_restorer.hpp and piece_restorer.hpp
//   repaired   block_repairer.hpp and piece_verifier.hpp, for the reports of readers and of the scrub
//   released   evictor.hpp
#include "actors/model/deals/plan.hpp"
#include "actors/model/pieces/options.hpp"
#include "actors/store/holdings/local_store_requests.hpp"
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/store/local_store/scrub_options.hpp"
#include "actors/support/service/service.hpp"
#include "messages/actors/fetch.hpp"
#include "messages/actors/replication.hpp"

namespace weir {

/// `fetcher` is null in a node without a network.
std::shared_ptr<service> make_local_store(std::shared_ptr<piece_shelf> shelf, car_supplier_actor car_supplier,
                                          fetcher_actor fetcher, deal_policy policy, scrub_options scrubs,
                                          piece_options pieces);

/// Sends the reports of the block store, the ledger and the shelf to the service. They outlive it.
void connect_local_store(piece_shelf& shelf, const caf::weak_actor_ptr& to);

} // namespace weir
