#pragma once
// Reads filrep and the feeds of trusted publishers every six hours, and publishes this node's results as a feed.
//
// in:  ticks; reconcile_key with the name of a source, or `own_feed`
// out: provider_metrics, metric_source, feed_entry; metrics.updated
// Survives a restart: the metrics, and the last entries that were read of each feed.

#include "actors/support/service/service.hpp"
#include "actors/support/service/service_id.hpp"
#include "messages/actors/dataset_backends.hpp"

namespace weir::service_ids {
inline constexpr service_id metric_collector{"metric_collector", actor_placement::leader_only};
} // namespace weir::service_ids

namespace weir::datasets {

inline constexpr const char* own_feed = "(own feed)";

std::shared_ptr<service> make_metric_collector(std::shared_ptr<const dataset_backends> backends);

} // namespace weir::datasets
