#pragma once
// Provider lists named by the user: --providers and --exclude-providers.
#include "messages/types/records.hpp"
#include "messages/types/result.hpp"

namespace weir {

/// Each list is stored with every content and piece that it applies to.
inline constexpr std::size_t max_named_providers = 256;

/// Parses provider ids, such as f01234, or the f410 addresses of warm providers. The result is sorted and has no
/// duplicates, so equal filters compare equal.
result<std::vector<address>> parse_providers(const std::vector<std::string>& ids);
/// Splits at commas and removes spaces around the items. An empty text has no items.
std::vector<std::string> split_provider_list(std::string_view text);
/// The inverse of splitting and parsing.
std::string provider_list_text(const std::vector<address>& ids);
/// Also refuses a provider that is in both lists.
result<provider_filter> parse_provider_filter(const std::vector<std::string>& only,
                                              const std::vector<std::string>& excluded);

bool admits(const provider_filter& filter, const address& provider);
/// The upload's list of providers replaces the bucket's. Both lists of exclusions apply.
provider_filter combine(const provider_filter& bucket, provider_filter upload);
/// Terms that restrict a selection to the filter and in no other way.
deal_terms terms_for(const provider_filter& filter);
/// The number of copies when the user gives none: one for each named provider, up to the default.
std::uint32_t default_copies_for(const provider_filter& filter);

} // namespace weir
