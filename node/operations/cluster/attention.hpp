#pragma once
// The problems of the cluster as attention items of the operator's summary.
#include "node/operations/core/context.hpp"
#include "node/operations/summary/views.hpp"

namespace weir::api {

/// Returns a reply that puts them before the summary's other items.
task<summary_view> with_cluster_attention(const context& c, summary_view all);
// LEGACY
inline auto with_cluster_attention(const context& c, const reply<summary_view>& done) {
  return [c, done](const summary_view& all) { (void)reply_with(done, with_cluster_attention(c, all)); };
}

} // namespace weir::api
