#pragma once
// Puts the file of a piece on this node for its deals. It runs on every core member, so that the leader can have each
// member generate and serve its share of the CARs.
//
// in:  stage_piece; from the leader, the same and a query for the progress of this member's transfers
// Survives a restart: nothing. The leader asks again.
#include "actors/datasets/replication/queue/requests.hpp"
#include "actors/store/holdings/pieces/shelf.hpp"
#include "actors/store/pieces/transfer_meter.hpp"
#include "messages/actors/replication.hpp"

namespace weir {

class service;

struct piece_stager_parts {
  std::shared_ptr<piece_shelf> shelf;
  car_supplier_actor supplier; ///< may be null
  std::shared_ptr<transfer_meter> meter;
  std::function<std::string(const cid&)> piece_url; ///< empty if providers cannot reach this node
};

std::shared_ptr<service> make_piece_stager(piece_stager_parts parts);

/// Sends the request to that member, which may be this one.
task<nothing> stage_on_member(const service& sender, const cluster::member_id& member, const stage_piece& request);

using progress_by_deal = std::map<deal_uuid, transfer_progress>;
/// What another member has sent for these deals. Lacks those that it does not meter.
task<progress_by_deal> read_member_progress(const service& sender, const cluster::member_id& member,
                                            const std::vector<deal_uuid>& deals);

} // namespace weir
