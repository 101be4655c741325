#pragma once
// The fees of a warm piece that a user's command or run causes, and that her bytes alone would not be charged for: a
// shared bucket that she closes, and a piece for the catalog. They are charged in advance. These functions block.
#include "actors/model/budgets/piece_shares.hpp"
#include "actors/model/warm/tables.hpp"

namespace weir::warm {

/// Divides the fees equally among those of the owners whose budgets have room for their share. Empty if none has.
/// `bucket` is the one that the piece is packed from.
result<std::vector<fee_charge>> charges_for_piece(const records::reader& state, budgets::owner_set payers,
                                                  const bucket_id& bucket, epoch now);
/// Whether the charge is one of those. It counts without a deal.
bool is_ordered(const fee_charge& charge);
/// Whether one of the piece's owners has paid the fees of its first `default_warm_copies` copies in this way.
result<bool> is_paid_in_advance(const records::reader& state, const piece& what, const budgets::piece_shares& shares);

/// Each owner's fees of the last 30 days, with or without a budget: the ordered pieces, and her share of adding and
/// removing the other new copies.
result<budgets::owner_amounts> recent_fees_by_owner(const records::reader& state, epoch now);

} // namespace weir::warm
