#pragma once
// Decides when the CARs of replications may have deals, and keeps those that must wait: for a provider that is at its
// limit, or for a member that has room for the CAR's file. It also pads CARs, and has their files put on the members
// that serve them.
//
// in:  the deal maker's requests (requests.hpp), ticks, piece.offloaded, member.silent
// out: plan_car, car_staged
// Survives a restart: nothing. The deal maker plans each waiting CAR again at its retry time.
#include "actors/datasets/replication/queue/requests.hpp"
#include "actors/model/providers/select.hpp"
#include "actors/store/holdings/pieces/shelf.hpp"

namespace weir {

class service;

namespace datasets {

struct replication_queue_parts {
  std::shared_ptr<piece_shelf> shelf;
  selection_limits limits;
  std::uint64_t max_piece = 0; ///< to which a CAR without a data set is padded
};

std::shared_ptr<service> make_replication_queue(replication_queue_parts parts, deal_policy policy);

} // namespace datasets

} // namespace weir
