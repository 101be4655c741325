#include "adapters/libp2p/core/address.hpp"

#include "adapters/http/public_address.hpp"
#include "adapters/libp2p/core/transport_address.hpp"

#include <algorithm>
#include <array>
#include <uv.h>

namespace weir::libp2p {

namespace {

std::optional<sockaddr_storage> ip_endpoint(const multiaddr::part& ip, int port) {
  sockaddr_storage out{};
  if (ip.code == address_code::ip4 && uv_ip4_addr(ip.value.c_str(), port, reinterpret_cast<sockaddr_in*>(&out)) == 0)
    return out;
  if (ip.code == address_code::ip6 && uv_ip6_addr(ip.value.c_str(), port, reinterpret_cast<sockaddr_in6*>(&out)) == 0)
    return out;
  return std::nullopt;
}

} // namespace

result<peer_info> peer_info::parse(std::string_view text) {
  WEIR_TRY(auto address, multiaddr::parse(text));
  if (address.parts().back().code != address_code::p2p)
    return fail(errc::malformed, "A peer address must end in /p2p/ID.", std::string{text});
  peer_info out;
  WEIR_TRY(out.id, peer_id::parse(address.parts().back().value));
  if (address.parts().size() > 1) {
    auto whole = address.text();
    WEIR_TRY(auto transport, multiaddr::parse(whole.substr(0, whole.rfind("/p2p/"))));
    out.add(transport);
  }
  return out;
}

void peer_info::add(const multiaddr& address) {
  if (addresses.size() < max_peer_addresses)
    add_candidate(address);
}

void peer_info::add_candidate(const multiaddr& address) {
  if (addresses.size() < max_candidate_addresses && std::ranges::find(addresses, address) == addresses.end())
    addresses.push_back(address);
}

void peer_info::add_encoded(bytes_view address) {
  constexpr std::size_t max_parsed_parts = 12; // A parsed part takes far more memory than its bytes.
  if (address.empty() || address.size() > max_wire_address_size)
    return;
  const auto parsed = multiaddr::from_bytes(address);
  if (parsed && parsed->parts().size() <= max_parsed_parts)
    add(*parsed);
  else if ((parsed || parsed.error().code == errc::unsupported) && opaque_addresses.size() < max_peer_addresses
           && std::ranges::count(opaque_addresses, to_bytes(address)) == 0)
    opaque_addresses.push_back(to_bytes(address));
}

std::vector<std::string> peer_info::texts() const {
  std::vector<std::string> out;
  out.reserve(addresses.size());
  for (const auto& address : addresses)
    out.push_back(address.text() + "/p2p/" + id.text());
  return out;
}

bool in_scope(const multiaddr& address, address_scope scope) {
  if (address.parts().empty())
    return false;
  auto ip = ip_endpoint(address.parts().front(), 0);
  if (scope == address_scope::any || !ip)
    return true;
  return http::is_public(*reinterpret_cast<const sockaddr*>(&*ip)) == (scope == address_scope::public_only);
}

std::optional<sockaddr_storage> to_socket_address(const multiaddr& address) {
  const auto& parts = address.parts();
  if (parts.size() != 2 || parts[1].code != address_code::tcp)
    return std::nullopt;
  return ip_endpoint(parts[0], std::stoi(parts[1].value));
}

bool is_dialable(const multiaddr& address) {
  const auto& parts = address.parts();
  return transport_of(address) != transport_kind::none || (!parts.empty() && parts[0].code == address_code::dnsaddr);
}

result<multiaddr> from_socket_address(const sockaddr_storage& address) {
  std::array<char, INET6_ADDRSTRLEN> ip{};
  if (uv_ip_name(reinterpret_cast<const sockaddr*>(&address), ip.data(), ip.size()) != 0)
    return fail(errc::unsupported, "The socket has no IP address.");
  bool v4 = address.ss_family == AF_INET;
  auto port = v4 ? reinterpret_cast<const sockaddr_in*>(&address)->sin_port
                 : reinterpret_cast<const sockaddr_in6*>(&address)->sin6_port;
  return multiaddr::parse((v4 ? "/ip4/" : "/ip6/") + std::string{ip.data()} + "/tcp/" + std::to_string(ntohs(port)));
}

} // namespace weir::libp2p
