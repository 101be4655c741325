#pragma once
// The message of the Kademlia protocol. Requests and responses have the same form.
#include "adapters/libp2p/core/address.hpp"

namespace weir::libp2p {

struct dht_message {
  enum class kind : std::uint8_t { put_value, get_value, add_provider, get_providers, find_node, ping };

  static constexpr std::size_t max_request_size = 64 << 10, max_response_size = 4 << 20, max_key_size = 80;
  static constexpr std::size_t max_peers = 64; ///< that are read from each list

  kind type = kind::put_value;
  bytes key;
  std::optional<bytes> value; ///< of a record for `key`; a record for another key is ignored
  std::vector<peer_info> closer_peers, providers;

  bytes encode() const;
  /// Skips invalid peers and addresses. errc::malformed.
  static result<dht_message> decode(bytes_view encoded);
};

/// The encoding of one entry of a peer list.
bytes encode_dht_peer(const peer_info& peer);
result<peer_info> decode_dht_peer(bytes_view encoded);

} // namespace weir::libp2p
