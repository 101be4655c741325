#pragma once
// The storage providers of a chain.
//
// The main network knows hundreds of thousands of miners, and nearly all of them never stored anything: asking each
// takes days. So the table of power is read, which has those that keep the chain going: F3GetECPowerTable of a node,
// and of a gateway, which has no such method, the one of the newest finality certificate. A network without F3 has
// StateListMiners.
#include "adapters/chain/market_history.hpp"
#include "adapters/chain/rpc_client.hpp"

namespace weir::lotus {

/// If that certificate is old, because F3 is stuck, the providers of the market's recent events are added.
void list_providers(rpc_client& rpc, market_history& history, epoch head,
                    std::function<void(result<std::vector<address>>)> done);

} // namespace weir::lotus
