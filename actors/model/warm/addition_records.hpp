#pragma once
// The transactions that take warm copies from their intent to the provider. Plain logic.
#include "actors/model/deals/deal_records.hpp"
#include "actors/model/warm/tables.hpp"
#include "messages/types/warm.hpp"

#include <span>

namespace weir::warm {

metadata set_metadata(const set_record& set, const account_record& account);

/// From this commit on a permission with `nonce` for these copies may be with the provider. errc::cancelled if one of
/// them has reached the chain or has ended.
result<transaction_builder> bind_copies(const records::reader& state, std::span<const deal> copies,
                                        const std::string& nonce, epoch now);

/// Gives a waiting copy a piece that its set has already. Such a copy has no nonce, and is followed by its id.
result<transaction_builder> assign_listed_piece(const records::reader& state, const deal_uuid& id,
                                                std::uint64_t data_set, std::uint64_t piece_id, deal_moment at);

/// Does nothing if the copy has reached the chain.
result<transaction_builder> end_waiting_copy(const records::reader& state, const deal_uuid& id, const problem& why,
                                             const deal_policy& policy, deal_moment at);

} // namespace weir::warm
