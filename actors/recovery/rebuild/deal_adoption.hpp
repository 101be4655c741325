#pragma once
// Brings the deals of a store that has no other writer up to date with the chain.
#include "actors/recovery/rebuild/batch_writer.hpp"
#include "actors/recovery/rebuild/deal_search.hpp"
#include "actors/recovery/rebuild/provider_pool.hpp"

namespace weir::recovery {

/// Numbers of live deals.
struct adopted_deals {
  std::uint64_t recorded = 0; ///< have a record now
  std::uint64_t added = 0;    ///< of those, the ones that had none
  std::uint64_t unknown = 0;  ///< are of pieces that have no record, and were left out
  bool has_paused = false;    ///< payments, because some deals are unknown or were not found
};

/// `search` must have asked the chain for every recorded deal (`deal_search::add_recorded`). A proposal that it has not
/// found is given up only if `is_listing_complete`.
result<adopted_deals> adopt_deals(const sources& chain, const deal_search& search, bool is_listing_complete,
                                  provider_pool& providers, batch_writer& writer);

/// Lists the deals of the store's wallet addresses and its warm copies, and adopts them. Ends the pause of the restore
/// if it can account for all. errc::not_found if the chain knows none of the addresses although the store has deals.
result<adopted_deals> adopt_deals_of_wallets(const sources& chain, records::record_store& store);

} // namespace weir::recovery
