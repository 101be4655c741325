#pragma once
// A peer id: the multihash of a peer's public key. It is also the peer's IPNS name.
#include "messages/types/bytes.hpp"
#include "messages/types/result.hpp"

#include <compare>
#include <string>

namespace weir::libp2p {

class peer_id {
public:
  peer_id() = default;

  /// Accepts base58 ("12D3Koo…", "Qm…") and a CID with the codec libp2p-key ("k51…").
  static result<peer_id> parse(std::string_view text);
  /// Accepts a SHA-256 multihash, or an identity multihash of at most 42 bytes of key.
  static result<peer_id> from_bytes(bytes_view multihash);
  /// The id of a public key in its protobuf encoding.
  static peer_id of_encoded_key(bytes_view key);

  bool empty() const { return data_.empty(); }
  bytes_view data() const { return as_bytes(data_); }
  /// The encoded public key if the id contains it, as those of Ed25519 and secp256k1 keys do; otherwise empty.
  bytes_view inline_key() const;
  /// Base58.
  std::string text() const;
  /// A CID in base36, the usual form of an IPNS name.
  std::string ipns_name() const;

  friend bool operator==(const peer_id&, const peer_id&) = default;
  friend auto operator<=>(const peer_id&, const peer_id&) = default;

private:
  std::string data_;
};

} // namespace weir::libp2p
