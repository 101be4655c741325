#pragma once
// A company can register several providers, each with its own host and account. Their hosts usually share a registered
// domain. That is a hint and no proof, so it only orders the choice, and copies in one domain still count.
#include "messages/types/records.hpp"

#include <span>

namespace weir {

/// The host of the provider's first address with a DNS name, or else of its first IP address. May be empty.
std::string provider_host(const provider& p);

/// The registered domain of that host by the public suffix list, such as example.co.uk. Empty for an IP address.
std::string provider_domain(const provider& p);

/// A provider without a domain counts as one of its own.
std::size_t count_domains(std::span<const provider> providers);

} // namespace weir
