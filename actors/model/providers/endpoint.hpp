#pragma once
// Where the deal carrier and the fetcher reach a provider.
#include "messages/actors/deals.hpp"
#include "messages/types/records.hpp"
#include "storage/filecoin/multiaddr.hpp"

namespace weir {

/// The provider's addresses. Those that libp2p can dial end in its on-chain peer id, against which it is
/// authenticated.
inline provider_endpoint endpoint_for(const provider& p) {
  provider_endpoint out{p.id, p.multiaddrs};
  for (auto& text : out.multiaddrs)
    if (!p.peer_id.empty() && (!filecoin::base_urls({text}) || text.ends_with("/ws")))
      text = text.substr(0, text.find("/p2p/")) + "/p2p/" + p.peer_id;
  return out;
}

} // namespace weir
