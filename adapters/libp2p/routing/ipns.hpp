#pragma once
// Publishes and resolves IPNS names through the DHT. The threading rules are those of `host`.
#include "adapters/libp2p/routing/ipns_record.hpp"
#include "adapters/libp2p/routing/kademlia.hpp"

namespace weir::libp2p::ipns {

/// Signs `content` and stores it under `key.id()`. Returns how many peers took it. The caller keeps the sequence
/// number, and publishes again before peers drop the record, which they do after 48 hours.
void publish(kademlia& dht, const identity& key, const entry& content, handler<std::size_t> done);

/// Returns the newest valid entry. It does not follow a value that is itself a name. errc::not_found.
void resolve(kademlia& dht, const peer_id& name, handler<entry> done);

} // namespace weir::libp2p::ipns
