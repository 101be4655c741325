#pragma once
// Ranges of IP addresses, for address filters and for limits that apply to a whole network.
#include "adapters/libp2p/core/address.hpp"

#include <array>

namespace weir::libp2p {

class ip_range {
public:
  /// Reads /ip4/10.0.0.0/ipcidr/8 or /ip6/fd00::/ipcidr/8. Without /ipcidr the range is one address. errc::malformed.
  static result<ip_range> parse(std::string_view text);
  /// The range of this prefix length around the IP address that `address` begins with. Nothing for a name.
  static std::optional<ip_range> around(const multiaddr& address, unsigned ip4_bits, unsigned ip6_bits);

  bool contains(const multiaddr& address) const { return around(address, bits_, bits_) == *this; }

  friend auto operator<=>(const ip_range&, const ip_range&) = default;

private:
  bool is_ip6_ = false;
  unsigned bits_ = 0;
  std::array<std::uint8_t, 16> prefix_{};
};

/// The range that one subscriber usually has: an IPv4 address, or an IPv6 /56.
inline std::optional<ip_range> subscriber_of(const multiaddr& address) {
  return ip_range::around(address, 32, 56);
}

/// Whether the address leads through a relay. Its IP address is then the relay's.
bool has_relay_part(const multiaddr& address);

} // namespace weir::libp2p
