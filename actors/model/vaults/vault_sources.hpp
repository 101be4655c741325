#pragma once
// Vaults as sources of the piece reader. It knows a source by its address, so a vault has one that no chain assigns.
#include "messages/actors/deals.hpp"
#include "storage/records/reader.hpp"

#include <string>
#include <vector>

namespace weir::vaults {

inline constexpr std::size_t max_vault_name = 32;

address vault_address(const std::string& name);
bool is_vault_address(const address& source);
std::string vault_name_of(const address& source);
/// "vault NAME", or the provider's address.
std::string source_name(const address& source);

/// Puts the attached folders that have the piece before `providers`, and S3, absent vaults and damaged files after.
result<std::vector<provider_endpoint>> add_vault_sources(const records::reader& state, const cid& piece,
                                                         std::vector<provider_endpoint> providers);

} // namespace weir::vaults
