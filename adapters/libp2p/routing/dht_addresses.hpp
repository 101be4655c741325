#pragma once
// The DHT's rules for addresses.
#include "adapters/libp2p/core/ip_range.hpp"

namespace weir::libp2p {

/// Returns the peer with only those addresses, opaque ones included, whose IP address or name is in `scope`. A name
/// that cannot be in public DNS, such as localhost or nas.local, is not public.
peer_info with_addresses_in(const peer_info& peer, address_scope scope);
/// The same, but it keeps up to `max_candidate_addresses`.
peer_info with_candidates_in(const peer_info& peer, address_scope scope);

/// The range of which a routing table holds only a few peers: an IPv4 /16, a /8 that belongs to one organization, or an
/// IPv6 /32, which is what a provider is usually assigned.
std::optional<ip_range> network_of(const multiaddr& address);

} // namespace weir::libp2p
