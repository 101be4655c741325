#include "adapters/libp2p/core/ip_range.hpp"

#include "adapters/libp2p/core/transport_address.hpp"

#include <algorithm>
#include <charconv>

#include <arpa/inet.h>

namespace weir::libp2p {

result<ip_range> ip_range::parse(std::string_view text) {
  constexpr std::string_view marker = "/ipcidr/";
  auto invalid = fail(errc::malformed, "An IP range must have the form /ip4/10.0.0.0/ipcidr/8.", std::string{text});
  const auto marker_at = text.find(marker);
  const auto address = multiaddr::parse(text.substr(0, marker_at));
  if (!address || address->parts().size() != 1)
    return invalid;
  const unsigned max_bits = address->parts().front().code == address_code::ip4 ? 32 : 128;
  unsigned bits = max_bits;
  if (marker_at != std::string_view::npos) {
    const auto number = text.substr(marker_at + marker.size());
    const auto [end, code] = std::from_chars(number.data(), number.data() + number.size(), bits);
    if (code != std::errc{} || end != number.data() + number.size() || bits > max_bits)
      return invalid;
  }
  if (const auto range = around(*address, bits, bits))
    return *range;
  return invalid;
}

std::optional<ip_range> ip_range::around(const multiaddr& address, unsigned ip4_bits, unsigned ip6_bits) {
  if (address.parts().empty())
    return std::nullopt;
  const auto& ip = address.parts().front();
  ip_range range;
  range.is_ip6_ = ip.code == address_code::ip6;
  if ((!range.is_ip6_ && ip.code != address_code::ip4)
      || inet_pton(range.is_ip6_ ? AF_INET6 : AF_INET, ip.value.c_str(), range.prefix_.data()) != 1)
    return std::nullopt;
  range.bits_ = range.is_ip6_ ? ip6_bits : ip4_bits;
  auto left = range.bits_;
  for (auto& byte : range.prefix_) {
    const auto kept = std::min(left, 8U);
    byte &= static_cast<std::uint8_t>(0xff00U >> kept);
    left -= kept;
  }
  return range;
}

bool has_relay_part(const multiaddr& address) {
  return std::ranges::count(address.parts(), address_code::p2p_circuit, &multiaddr::part::code) > 0;
}

} // namespace weir::libp2p
