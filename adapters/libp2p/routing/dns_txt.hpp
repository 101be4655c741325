#pragma once
// TXT lookups for DNSLink.
#include "adapters/libp2p/host/resolver.hpp"

#include <optional>
#include <string>
#include <vector>

#include <netinet/in.h>

namespace weir::libp2p {

/// Reads "IPV4:PORT" or "IPV4", which means port 53. errc::invalid_argument.
result<sockaddr_in> parse_dns_server(const std::string& text);

} // namespace weir::libp2p
