#pragma once
// Which providers a replication may ask now: those that meet its criteria, are not backed off after a rejection, and
// are below its limits on pending deals and on bytes per day. The deal maker calls these functions.

#include "actors/model/datasets/replications.hpp"
#include "actors/model/deals/plan.hpp"

#include <map>

namespace weir::datasets {

struct provider_load {
  std::uint32_t pending = 0;
  std::uint64_t bytes_today = 0;
  epoch rejected_at = no_epoch;
  epoch_delta back_off = 0; ///< from `rejected_at`
};

struct provider_pool {
  std::vector<provider> matching;
  std::vector<address> unknown; ///< are named by the criteria, but the node has not asked them yet
  std::vector<address> named;   ///< all that the criteria name
  std::map<address, provider_load> loads;
  replication_limits limits;

  /// The providers that must not get a deal of this size now. The first deal of a day may exceed the daily limit.
  std::vector<address> limited(const replication& r, std::uint64_t piece_size, epoch now,
                               epoch_delta max_back_off) const;
  /// Names the limits that hold for these providers, which must be among those of `limited`.
  std::string describe_limits(const replication& r, const std::vector<address>& providers,
                              std::uint64_t piece_size) const;
};

result<provider_pool> load_provider_pool(const records::reader& state, const replication& r, const deal_policy& policy,
                                         epoch now);

/// Adds to the transaction that creates `intents`. errc::precondition if one of their providers got a live deal for
/// the piece meanwhile, unless that deal is being renewed.
status record_intents(const records::reader& state, const std::vector<deal>& intents, transaction_builder& t);

} // namespace weir::datasets
