#pragma once
// Reads filrep and the feeds of trusted publishers every six hours, and publishes this node's results as a feed.
//
// in:  ticks; reconcile_item with the name of a source, or `own_feed`
// out: provider_metrics, metric_source, feed_entry; metrics.updated
// Survives a restart: the metrics, and the last entries that were read of each feed.

#include "actors/support/domain.hpp"
#include "messages/actors/dataset_backends.hpp"
#include "messages/actors/replication.hpp"

namespace weir {

inline constexpr const char* own_feed = "(own feed)";

reconciler_actor spawn_metric_collector(caf::actor_system& system, domain d,
                                        std::shared_ptr<const dataset_backends> backends);

} // namespace weir
