#pragma once
// Decides when the pieces of ended deals are removed from a data set. Each request has a fee. Plain logic.
#include "messages/types/warm.hpp"

namespace weir::warm {

struct dead_piece {
  std::uint64_t id = 0, size = 0;
  epoch since; ///< its deal ended
};

struct removal_facts {
  price_list prices;
  std::size_t queued = 0; ///< removals that are scheduled on chain. They take effect when the next period begins.
  epoch now;
  epoch_delta period = 0;
  epoch wait_until{0};    ///< small removals wait for others until then
  bool is_limited = true; ///< the provider may be one that queues only `max_pieces_per_removal`
};

/// The pieces to remove with one request now, within the limits of the provider and the verifier. They wait for others
/// while a request is queued and until `wait_until`, unless they fill a batch or their rent would reach half the fee.
///
/// The oldest comes first, then the largest. So a request overlaps an earlier one that the chain does not show yet,
/// and the contract accepts only one of them.
std::vector<dead_piece> removal_batch(std::vector<dead_piece> dead, const removal_facts& facts);

} // namespace weir::warm
