#pragma once
// The figures and the intent of a warm copy. Plain logic.
#include "actors/model/warm/tables.hpp"
#include "actors/support/committer.hpp"
#include "messages/types/ethereum.hpp"

#include <span>

namespace weir::warm {

/// The bytes that a provider gets of a piece. An aggregate is sent whole, because its index is at the end. A lone CAR
/// keeps enough zeros to fill more than half of the piece, because the provider derives the tree's height from them.
std::uint64_t stored_size(std::uint64_t padded_size, std::uint64_t payload_size, bool is_aggregate);

/// attoUSDFC per month for these bytes, rounded up.
token_amount monthly_rent(const token_amount& tib_price, std::uint64_t size);

/// Converts between a 256-bit word and the text of `set_record::id` and `warm_copy::nonce`.
std::string word_text(const uint256& word);
result<uint256> parse_word(std::string_view text);

/// A deal in the state `intended` that has no nonce yet.
result<deal> make_copy(const piece& p, const set_record& in, const token_amount& tib_price, deal_uuid id, epoch now,
                       unix_ms time);

/// The nonce for a copy, given all deals of its piece. It depends only on the set, the piece, the content and the
/// number of such copies that have reached the chain. So a copy that is made again after a failure, or by a node that
/// was restored from a backup, gets the same nonce, and the contract adds the piece once.
std::string nonce_for(const deal& copy, std::span<const deal> of_piece);

/// Adds the sets of `intents` to the transaction that commits them. Returns false if the plan is out of date: a set
/// was closed, or a copy that was given up has reached the chain.
result<bool> claim_sets(const records::reader& state, std::span<const deal> intents,
                        std::span<const set_record> new_sets, transaction_builder& t);

void say_set(const set_record& set, transaction_builder& t);

/// The defect of a copy whose set was terminated.
problem termination_notice(const deal& copy);
/// The defect of a copy that a recovery could not find, or none.
problem unlisted_holder_defect(const records::reader& state, const deal& copy);

} // namespace weir::warm
