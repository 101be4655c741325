#pragma once
// Brings every piece to its promised number of good deals on distinct
// providers, and renews them before they end.
//
// in:  piece.built, provider and chain events (log watch), plan_piece of the bucket
//      checker, ticks
// out: selections, intents (committed before anything leaves the process),
//      proposals through the carrier, deal.proposed, deal.rejected, deal.failed
// Survives a restart: every intent with all that is signed. Whether it arrived
// is not known then: the provider is asked by the deal's UUID, and the same
// bytes are sent again only if it does not know them.
#include "actors/holdings/pieces/shelf.hpp"
#include "actors/model/deals/plan.hpp"
#include "actors/model/deals/requests.hpp"
#include "actors/model/pieces/options.hpp"
#include "actors/model/providers/select.hpp"
#include "actors/pieces/transfer_meter.hpp"
#include "actors/support/domain.hpp"
#include "actors/support/handles.hpp"
#include "messages/actors/replication.hpp"

namespace weir {

class service;

struct deal_maker_parts {
  chain_actor chain;
  deal_carrier_actor carrier;
  std::function<std::string(const cid&)> piece_url; ///< empty if providers cannot reach this node
  std::shared_ptr<piece_shelf> shelf;
  piece_options pieces{};                  ///< for repacking and padding approval
  selection_limits limits{};               ///< for repacking
  std::shared_ptr<transfer_meter> meter{}; ///< limits the transfers that are open at once
  car_supplier_actor supplier{};           ///< generates the CARs that the node does not keep; may be null
};

std::shared_ptr<service> make_deal_maker(deal_maker_parts parts, deal_policy policy);

} // namespace weir
