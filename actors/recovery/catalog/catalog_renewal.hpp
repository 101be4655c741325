#pragma once
// Keeps the catalog for as long as the data that it describes. Its pieces are renewed like any other, but at their own
// time: a node that is lost in between would leave data that outlives its names by a whole term.
#include "actors/model/deals/plan.hpp"
#include "actors/recovery/catalog/catalog_review.hpp"

namespace weir::recovery {

/// The end of the deal if it renews a piece of data, and otherwise no_epoch.
result<epoch> end_of_renewal(const records::reader& state, const deal& d);
/// Reads every deal, so it blocks.
result<epoch> last_end_of_renewals(const records::reader& state);

/// When to buy a base, so that the catalog lasts until 30 days before `renewed_until`. no_epoch if it does. Such bases
/// are at least 30 days apart.
epoch renewal_due_at(const catalog_review& review, epoch renewed_until, const deal_policy& policy, epoch now);

} // namespace weir::recovery
