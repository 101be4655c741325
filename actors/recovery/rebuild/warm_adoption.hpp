#pragma once
// Gives the warm copies that the chain lists their records. The set service reads their proofs once the node runs.
#include "actors/recovery/rebuild/deal_adoption.hpp"
#include "actors/recovery/rebuild/steps.hpp"

namespace weir::recovery {

struct warm_adoption {
  const sources& chain;
  const deal_search& search;
  batch_writer& writer;
  std::string node_tag;
  adopted_deals& counts; ///< gets the copies that are recorded and added
};

/// Records the account, the sets and their providers, and brings the warm deals of every piece up to date.
status adopt_warm_storage(const warm_adoption& c);
status adopt_warm_storage(const step_context& c);

} // namespace weir::recovery
