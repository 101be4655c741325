#pragma once
// The messages of circuit relay v2 and of DCUtR, the protocol for hole punching
// (https://github.com/libp2p/specs/tree/master/relay).
#include "adapters/libp2p/core/address.hpp"

namespace weir::libp2p::circuit {

/// A client speaks hop to a relay. The relay speaks stop to the peer that a circuit leads to.
inline constexpr const char *hop_protocol = "/libp2p/circuit/relay/0.2.0/hop",
                            *stop_protocol = "/libp2p/circuit/relay/0.2.0/stop", *punch_protocol = "/libp2p/dcutr";
inline constexpr std::size_t max_message_size = 4 << 10;

enum class relay_action : std::uint8_t { reserve, connect, answer };

namespace relay_status {
inline constexpr std::uint64_t ok = 100, reservation_refused = 200, resource_limit_exceeded = 201,
                               permission_denied = 202, connection_failed = 203, no_reservation = 204,
                               malformed_message = 400;
} // namespace relay_status

struct relay_message {
  relay_action action = relay_action::answer;
  std::uint64_t code = 0; ///< of an answer: a `relay_status`
  peer_id peer{};         ///< of a connect: the circuit's other end
  // A reservation, in the answer to a reserve:
  std::uint64_t expiry = 0; ///< in Unix seconds
  std::vector<multiaddr> relay_addresses{};

  friend bool operator==(const relay_message&, const relay_message&) = default;
};

/// The decoders skip addresses that Weir cannot read, and those beyond `max_peer_addresses`. errc::malformed.
bytes encode_hop(const relay_message& message);
result<relay_message> decode_hop(bytes_view encoded);
/// Stop has no reservations.
bytes encode_stop(const relay_message& message);
result<relay_message> decode_stop(bytes_view encoded);

/// Takes the outcome of reading from a hop stream. Fails with the relay's reason unless it has agreed.
result<relay_message> accepted_answer(const result<std::optional<bytes>>& read);

struct punch_message {
  bool is_sync = false; ///< otherwise it is a CONNECT
  std::vector<multiaddr> addresses{};

  friend bool operator==(const punch_message&, const punch_message&) = default;
};

bytes encode_punch(const punch_message& message);
result<punch_message> decode_punch(bytes_view encoded);

} // namespace weir::libp2p::circuit
