#pragma once
// TXT lookups for DNSLink.
#include "messages/types/result.hpp"

#include <optional>
#include <string>
#include <vector>

#include <netinet/in.h>

namespace weir::libp2p {

/// Reads "IPV4:PORT" or "IPV4", which means port 53. errc::invalid_argument.
result<sockaddr_in> parse_dns_server(const std::string& text);

/// Asks `server`, or else the system's name servers, and blocks until they answer.
/// errc::not_found if the name has no TXT record, errc::unreachable if there was no answer.
result<std::vector<std::string>> query_txt(const std::string& name, const std::optional<sockaddr_in>& server);

} // namespace weir::libp2p
