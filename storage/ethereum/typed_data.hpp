#pragma once
// EIP-712 digests of the permissions of Warm Storage, and of a token's permit (EIP-2612).
#include "messages/types/warm.hpp"

namespace weir::ethereum {

uint256 domain_separator(std::string_view name, std::string_view version, std::uint64_t chain_id,
                         const eth_address& contract);
/// The domain of the four permissions below.
uint256 service_domain(std::uint64_t chain_id, const eth_address& service);

/// `payee` is the registry's payee, not the provider's account.
uint256 create_data_set_digest(const uint256& domain, const uint256& client_set_id, const eth_address& payee,
                               const warm::metadata& metadata);
/// `pieces` are binary CIDs. `metadata` normally has one entry for each piece.
uint256 add_pieces_digest(const uint256& domain, const uint256& client_set_id, const uint256& nonce,
                          const std::vector<bytes>& pieces, const std::vector<warm::metadata>& metadata);
uint256 remove_pieces_digest(const uint256& domain, const uint256& client_set_id,
                             const std::vector<std::uint64_t>& piece_ids);
/// Unlike the others, it names the set by the chain's id.
uint256 terminate_service_digest(const uint256& domain, std::uint64_t set);

/// `domain` is the token's.
uint256 permit_digest(const uint256& domain, const eth_address& owner, const eth_address& spender, const uint256& value,
                      const uint256& nonce, const uint256& deadline);

} // namespace weir::ethereum
