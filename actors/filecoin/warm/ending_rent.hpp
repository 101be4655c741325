#pragma once
// Rent that cannot end before a piece has its copies: that of the pieces which only held deletions keep, and that of
// the pieces from which its contents were repacked. Counting it against those copies would block both for good.
#include "actors/model/budgets/piece_shares.hpp"
#include "messages/types/warm.hpp"

#include <functional>

namespace weir::warm {

/// Monthly rents by owner. The empty owner has the node's.
struct rent_change {
  budgets::owner_amounts ending{};
  budgets::owner_amounts awaited{}; ///< of the other missing copies that have to be made before that rent ends
};

using rent_change_test = std::function<bool(const rent_change&)>;

/// Whether the copies of the piece lead to a change that `fits` accepts. It tries all held deletions that wait for the
/// piece, and then the earlier ones, which wait for fewer writes. It blocks.
result<bool> fits_after_rent_ends(const records::reader& state, const cid& piece_id, const price_list& prices,
                                  unix_ms now, const rent_change_test& fits);

/// Whether rent is paid for a piece whose data was removed or is being repacked. Its end can need a part of the
/// catalog.
result<bool> has_ending_rent(const records::reader& state);

} // namespace weir::warm
