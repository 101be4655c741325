#pragma once
// The signed permissions that a provider passes to the service contract as `extraData`. The same arguments always give
// the same bytes. A permission never expires. Set ids and nonces share one space for each payer, and each works once.
#include "messages/types/warm.hpp"
#include "storage/ethereum/account.hpp"

namespace weir::ethereum {

/// `pieces` are CIDs of version 2. They get no metadata.
bytes permit_addition(const filecoin::secret_key& payer, const warm::contracts& at, const uint256& client_set_id,
                      const uint256& nonce, const std::vector<cid>& pieces);

/// `nonce` must differ from `client_set_id`. `metadata` has up to 10 entries, with keys of up to 32 bytes and values of
/// up to 96.
bytes permit_creation_and_addition(const filecoin::secret_key& payer, const warm::contracts& at,
                                   const uint256& client_set_id, const eth_address& payee,
                                   const warm::metadata& metadata, const uint256& nonce,
                                   const std::vector<cid>& pieces);

bytes permit_removal(const filecoin::secret_key& payer, const warm::contracts& at, const uint256& client_set_id,
                     const std::vector<std::uint64_t>& piece_ids);

/// `set` is the chain's id. Rent ends as soon as the provider sends it.
bytes permit_termination(const filecoin::secret_key& payer, const warm::contracts& at, std::uint64_t set);

} // namespace weir::ethereum
