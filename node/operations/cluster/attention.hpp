#pragma once
// The problems of the cluster as attention items of the operator's summary.
#include "node/operations/core/context.hpp"
#include "node/operations/summary/views.hpp"

namespace weir::api {

/// Returns a reply that puts them before the summary's other items.
task<summary_view> with_cluster_attention(const context& c, summary_view all);

} // namespace weir::api
