#include "adapters/libp2p/routing/dht_message.hpp"

#include "adapters/libp2p/core/protobuf.hpp"

#include <algorithm>
#include <utility>

namespace weir::libp2p {

bytes encode_dht_peer(const peer_info& peer) {
  bytes out;
  pb::put_bytes(out, 1, peer.id.data());
  for (const auto& address : peer.addresses)
    pb::put_bytes(out, 2, address.data());
  for (const auto& address : peer.opaque_addresses)
    pb::put_bytes(out, 2, address);
  return out;
}

result<peer_info> decode_dht_peer(bytes_view encoded) {
  peer_info peer;
  bytes_view id;
  std::size_t seen = 0;
  std::vector<multiaddr> readable; // takes each full list of `peer`
  WEIR_CHECK(pb::read(encoded, [&](const pb::field& field) {
    if (field.number == 1)
      id = field.data;
    if (field.number != 2 || ++seen > max_candidate_addresses)
      return status{};
    if (peer.addresses.size() == max_peer_addresses)
      std::ranges::move(std::exchange(peer.addresses, {}), std::back_inserter(readable));
    peer.add_encoded(field.data);
    return status{};
  }));
  peer.addresses.insert(peer.addresses.begin(), readable.begin(), readable.end());
  WEIR_TRY(peer.id, peer_id::from_bytes(id));
  return peer;
}

bytes dht_message::encode() const {
  bytes out;
  pb::put_uint(out, 1, static_cast<std::uint64_t>(type));
  pb::put_bytes(out, 2, key);
  if (value) {
    bytes record;
    pb::put_bytes(record, 1, key);
    pb::put_bytes(record, 2, *value);
    pb::put_bytes(out, 3, record);
  }
  for (const auto& peer : closer_peers)
    pb::put_bytes(out, 8, encode_dht_peer(peer));
  for (const auto& peer : providers)
    pb::put_bytes(out, 9, encode_dht_peer(peer));
  return out;
}

result<dht_message> dht_message::decode(bytes_view encoded) {
  dht_message out;
  std::uint64_t type = 0;
  bytes_view key, record, record_key, record_value;
  WEIR_CHECK(pb::read(encoded, [&](const pb::field& field) {
    auto& peers = field.number == 8 ? out.closer_peers : out.providers;
    if (field.number == 1)
      type = field.value;
    else if (field.number == 2)
      key = field.data;
    else if (field.number == 3)
      record = field.data;
    else if ((field.number == 8 || field.number == 9) && peers.size() < max_peers)
      if (auto peer = decode_dht_peer(field.data))
        peers.push_back(*std::move(peer));
    return status{};
  }));
  WEIR_CHECK(pb::read(record, [&](const pb::field& field) {
    if (field.number == 1)
      record_key = field.data;
    else if (field.number == 2)
      record_value = field.data;
    return status{};
  }));
  if (type > static_cast<std::uint64_t>(kind::ping) || key.size() > max_key_size)
    return fail(errc::malformed, "The DHT message has an unknown type or a key that is too long.");
  out.type = static_cast<kind>(type);
  out.key = to_bytes(key);
  if (!record.empty() && as_text(record_key) == as_text(key))
    out.value = to_bytes(record_value);
  return out;
}

} // namespace weir::libp2p
