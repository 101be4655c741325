#pragma once
// The identify message (https://github.com/libp2p/specs/tree/master/identify).
#include "adapters/libp2p/core/address.hpp"
#include "adapters/libp2p/core/keys.hpp"

namespace weir::libp2p {

/// What a peer says about itself. The texts are the peer's and may hold any bytes.
struct identify_message {
  static constexpr std::size_t max_protocols = 128, max_text_size = 128;

  std::string agent;
  std::vector<multiaddr> addresses;
  std::vector<std::string> protocols;
  std::vector<bytes> opaque_addresses{}; ///< as in `peer_info`
  std::optional<multiaddr> observed{};   ///< where the peer sees the receiver; `encode_identify` does not read it
};

/// `observed` is the address that the receiver is seen at.
bytes encode_identify(const identify_message& message, const public_key& key, const multiaddr& observed);
/// Adds the fields of `encoded` to `message`. It skips invalid addresses and entries over the limits.
status merge_identify(bytes_view encoded, identify_message& message);

} // namespace weir::libp2p
