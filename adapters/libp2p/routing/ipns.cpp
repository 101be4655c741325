#include "adapters/libp2p/routing/ipns.hpp"

namespace weir::libp2p::ipns {

void publish(kademlia& dht, const identity& key, const entry& content, handler<std::size_t> done) {
  if (auto record = create_record(key, content))
    dht.put_value(routing_key(key.id()), *record, std::move(done));
  else
    dht.event_loop().wake([done = std::move(done), reason = record.error()] { done(reason); });
}

void resolve(kademlia& dht, const peer_id& name, handler<entry> done) {
  dht.get_value(routing_key(name), [name, done = std::move(done)](const result<bytes>& record) {
    done(record ? validate_record(name, *record, time_point{}) : record.error()); // the DHT has checked the expiry
  });
}

} // namespace weir::libp2p::ipns
