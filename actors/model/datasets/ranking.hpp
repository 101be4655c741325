#pragma once
// The metrics of providers, and which providers meet criteria. The node's own metrics are derived from its provider
// records. Those of other sources are named SOURCE.NAME.

#include "actors/model/datasets/replication_tables.hpp"
#include "storage/datasets/criteria.hpp"
#include "storage/records/reader.hpp"

#include <map>
#include <optional>
#include <set>

namespace weir::datasets {

result<criteria> parse_criteria(std::string_view text);

/// Refuses a name SOURCE.NAME that no provider can have: its source is neither filrep nor one of `publishers`, or does
/// not report it. Any name passes for a publisher that has reported nothing yet.
status check_metric_names(const records::reader& state, const criteria& wanted,
                          const std::set<std::string>& publishers);

/// The results of this node's deals and retrievals. Empty for a provider that it has never used.
std::vector<metric> own_results(const provider& p, epoch now);

/// Returns a block of the feed that this node publishes. `entry` is "head" or the CID of an entry. errc::not_found.
result<std::string> read_own_feed(const records::reader& state, const std::string& entry);

inline deal_kind kind_of(storage_choice choice) {
  return choice == storage_choice::warm ? deal_kind::warm : deal_kind::market;
}

/// The kind of the providers that the criteria name, if they all have one, and no other provider can match.
std::optional<deal_kind> kind_of_named_providers(const criteria& wanted);

struct ranked_provider {
  provider record; ///< only `id` is set unless it is `known`
  bool known = false;
  std::map<std::string, std::string> metrics;
};

/// Considers the providers that the node knows, those that a source lists, and those that the criteria name.
/// The highest success rate comes first, and then the lowest id.
result<std::vector<ranked_provider>> rank_providers(const records::reader& state, const criteria& wanted, epoch now,
                                                    deal_kind kind = deal_kind::market);

} // namespace weir::datasets
