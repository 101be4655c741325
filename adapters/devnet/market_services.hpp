#pragma once
// The devnet's auctioneer and chain explorer, on its control listener.
//
//   POST /auction-data, GET /storagerequest/{id}   the API of textileio/broker-core
//   GET  /api/v1/deal/list                         Filfox's list of the deals of an address
//   POST /devnet/providers/{id}/import             {"piece", "path"}: gives a provider the data of an offline deal
//
// The cheapest providers that do not have the piece win an auction, and the master's wallet pays. Jobs are kept in
// memory only.

#include "adapters/http/router.hpp"

namespace weir::devnet {

struct core;

void add_market_services(core& net, http::router& routes);

} // namespace weir::devnet
