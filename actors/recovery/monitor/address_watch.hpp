#pragma once
// Finds foreign pieces: those that the node's addresses pay for, but that it has no record
// of. Another node with the same words has stored them, or this one did before its data folder was put back.
#include "actors/model/catalog/catalog_check.hpp"
#include "actors/recovery/monitor/outside_calls.hpp"

namespace weir::recovery {

struct watch_findings {
  std::vector<catalog_check> foreign;
  records::local_mutation position; ///< write it once they are recorded, so that the next search goes on from here
  status outcome;                   ///< an error if the market or the warm sets could not be read to their end
};

/// Reads the market's events and the warm sets from where the last search ended. Of a longer time without a search, it
/// reads the first and the last `max_span` epochs. It blocks.
result<watch_findings> find_foreign_pieces(const outside_calls& outside, epoch_delta max_span);

/// Leaves the market's events up to now out of the next search. With `only_first`, only if there never was a search.
status skip_market_events(const domain& env, bool only_first);

} // namespace weir::recovery
