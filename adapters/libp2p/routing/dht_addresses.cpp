#include "adapters/libp2p/routing/dht_addresses.hpp"

#include "messages/types/varint.hpp"

#include <algorithm>
#include <cctype>

namespace weir::libp2p {

namespace {

bool is_dns_code(std::uint64_t code) {
  return code >= address_code::dns && code <= address_code::dnsaddr;
}

bool is_public_name(std::string name) {
  constexpr std::array<std::string_view, 8> local_suffixes{".localhost", ".local",   ".lan",  ".internal",
                                                           ".arpa",      ".invalid", ".test", ".localdomain"};
  std::ranges::transform(name, name.begin(), [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
  if (name.ends_with('.'))
    name.pop_back();
  return name.find('.') != std::string::npos
         && std::ranges::none_of(local_suffixes, [&](std::string_view suffix) { return name.ends_with(suffix); });
}

bool is_in_dht_scope(const multiaddr& address, address_scope scope) {
  if (!address.parts().empty() && is_dns_code(address.parts().front().code))
    return scope != address_scope::public_only || is_public_name(address.parts().front().value);
  return subscriber_of(address) && in_scope(address, scope);
}

/// The IP address or the name that a binary multiaddr begins with.
std::optional<multiaddr> first_part_of(bytes_view address) {
  auto rest = address;
  const auto code = take_varint(rest, multiformats_varint_max);
  std::optional<std::uint64_t> size;
  if (code == address_code::ip4)
    size = 4;
  else if (code == address_code::ip6)
    size = 16;
  else if (code && is_dns_code(*code))
    size = take_varint(rest, multiformats_varint_max);
  if (!size || *size > rest.size())
    return std::nullopt;
  auto parsed = multiaddr::from_bytes(address.first(address.size() - rest.size() + *size));
  return parsed ? std::optional{*std::move(parsed)} : std::nullopt;
}

} // namespace

peer_info with_addresses_in(const peer_info& peer, address_scope scope) {
  auto out = with_candidates_in(peer, scope);
  out.addresses.resize(std::min(out.addresses.size(), max_peer_addresses));
  return out;
}

peer_info with_candidates_in(const peer_info& peer, address_scope scope) {
  peer_info out{peer.id, {}};
  for (const auto& address : peer.addresses)
    if (is_in_dht_scope(address, scope))
      out.add_candidate(address);
  for (const auto& address : peer.opaque_addresses)
    if (const auto first = first_part_of(address); first && is_in_dht_scope(*first, scope))
      out.opaque_addresses.push_back(address);
  return out;
}

std::optional<ip_range> network_of(const multiaddr& address) {
  constexpr std::array<std::string_view, 8> whole_blocks{"12.", "17.", "19.", "38.", "48.", "53.", "56.", "73."};
  const auto is_in = [&](std::string_view block) { return address.parts().front().value.starts_with(block); };
  const bool is_whole_block = !address.parts().empty() && std::ranges::any_of(whole_blocks, is_in);
  return ip_range::around(address, is_whole_block ? 8 : 16, 32);
}

} // namespace weir::libp2p
