#pragma once
// The condition `warm-account`.
#include "actors/health/conditions/condition.hpp"
#include "actors/support/chain_view.hpp"
#include "storage/records/reader.hpp"

#include <vector>

namespace weir::health {

/// At most one. A lack of funds has the date, the amount and the address of `warm::read_top_up`. It blocks.
result<std::vector<condition>> find_funds_condition(const records::reader& state, bool auto_deposit,
                                                    const chain_evidence& chain);

/// For pieces in the node's sets that it has no record of. It has its own id, so it hides no lack of funds.
result<std::vector<condition>> find_unknown_pieces(const records::reader& state);

/// For tokens that `auto_deposit` has left in the wallet for a day.
result<std::vector<condition>> find_deposit_condition(const records::reader& state, bool auto_deposit);

} // namespace weir::health
