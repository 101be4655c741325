#pragma once
// Resolves /dns, /dns4, /dns6 and /dnsaddr addresses. Everything here blocks, so the host calls it on worker threads.
#include "adapters/libp2p/core/address.hpp"

#include <functional>

#include <netinet/in.h>

namespace weir::libp2p {

/// Both functions may be called from several threads, and may still be running after the host is destroyed.
struct name_service {
  /// The IPv4 and IPv6 addresses of a host name, as text.
  std::function<result<std::vector<std::string>>(const std::string& name)> addresses;
  std::function<result<std::vector<std::string>>(const std::string& name)> txt_records;
};

/// Uses the C library's resolver.
name_service system_name_service();

/// The TXT records in a DNS response. errc::malformed.
result<std::vector<std::string>> parse_txt_response(bytes_view response);

inline constexpr std::size_t max_dns_lookups = 32, max_dnsaddr_depth = 4; ///< for one peer

bool needs_dns(const multiaddr& address);
/// Returns the peer's addresses with IP addresses in place of names. dnsaddr entries of other peers are ignored.
/// Fails only if no address is left.
result<std::vector<multiaddr>> resolve_addresses(const name_service& names, const peer_info& peer);

inline constexpr std::size_t max_listed_peers = 32;

/// Whether the address is /dnsaddr/HOST alone, which stands for all peers that the name lists.
bool is_peer_list(const multiaddr& address);
/// Returns those peers. Their addresses may still have names. Fails if there is none.
result<std::vector<peer_info>> list_peers(const name_service& names, const multiaddr& dnsaddr);

/// Asks `server`, or else the system's name servers, and blocks until they answer.
/// errc::not_found if the name has no TXT record, errc::unreachable if there was no answer.
result<std::vector<std::string>> query_txt(const std::string& name, const std::optional<sockaddr_in>& server);

} // namespace weir::libp2p
