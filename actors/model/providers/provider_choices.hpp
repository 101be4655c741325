#pragma once
// Applies suspensions and the operator's preferences to the selection of providers.
#include "actors/model/providers/select.hpp"
#include "storage/records/reader.hpp"

namespace weir::accounts {

/// Suspending the system actor, which is no provider, suspends every provider.
inline const address all_providers_id = address::from_id(0);

bool is_deal_making_paused(const records::reader& state);

/// Like `choose`, but never a suspended provider, and first those that are preferred for the piece.
selection_answer choose_unsuspended(const records::reader& state, selection_request wanted,
                                    const std::vector<provider>& known, selection_limits limits, epoch now);

} // namespace weir::accounts
