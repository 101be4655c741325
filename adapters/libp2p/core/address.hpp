#pragma once
// Peer addresses. The multiaddr codec itself is shared with the Filecoin code.
#include "adapters/libp2p/core/peer_id.hpp"
#include "storage/filecoin/multiaddr.hpp"

#include <optional>

#include <sys/socket.h>

namespace weir::libp2p {

using filecoin::multiaddr;

namespace address_code {
inline constexpr std::uint64_t ip4 = 0x04, tcp = 0x06, ip6 = 0x29, dns = 0x35, dns4 = 0x36, dns6 = 0x37, dnsaddr = 0x38,
                               p2p = 0x01a5;
} // namespace address_code

/// The addresses of a peer that a host stores or passes on.
inline constexpr std::size_t max_peer_addresses = 32;
/// The addresses that are taken from routing for a dial. Records keep many that a peer has left.
inline constexpr std::size_t max_candidate_addresses = 128;
/// A longer binary address from a peer is ignored.
inline constexpr std::size_t max_wire_address_size = 384;

struct peer_info {
  peer_id id;
  std::vector<multiaddr> addresses; ///< without /p2p/ID
  /// Binary multiaddrs that Weir cannot read. A DHT server passes them on to peers that can.
  std::vector<bytes> opaque_addresses{};

  /// Splits an address that ends in /p2p/ID. errc::malformed, errc::unsupported.
  static result<peer_info> parse(std::string_view text);
  /// Adds an address unless it is known or `max_peer_addresses` is reached.
  void add(const multiaddr& address);
  /// The same within `max_candidate_addresses`, for a peer that is about to be dialed.
  void add_candidate(const multiaddr& address);
  /// Adds a binary multiaddr to either list, within `max_peer_addresses` and `max_wire_address_size`.
  void add_encoded(bytes_view address);
  /// Each address followed by /p2p/ID.
  std::vector<std::string> texts() const;
};

/// Which IP addresses an operation may use. "Public" follows the rule for URLs in adapters/http/public_address.hpp.
enum class address_scope : std::uint8_t { any, public_only, private_only };

/// Whether the address begins with an IP address in `scope`. A DNS name passes; it is checked when it is resolved.
bool in_scope(const multiaddr& address, address_scope scope);

/// The socket address of /ip4/…/tcp/… or /ip6/…/tcp/…, and nothing for any other address.
std::optional<sockaddr_storage> to_socket_address(const multiaddr& address);
result<multiaddr> from_socket_address(const sockaddr_storage& address);
/// Whether the address has a transport of transport_address.hpp, or is a /dnsaddr that may lead to one.
bool is_dialable(const multiaddr& address);

} // namespace weir::libp2p
