// The overview: totals by replication status, what needs attention, and the recent flow of data.
#include "node/operations/cluster/attention.hpp"
#include "node/operations/cluster/divergence.hpp"
#include "node/operations/core/pages.hpp"
#include "node/operations/node/heartbeat.hpp"
#include "node/operations/summary/tally.hpp"

namespace weir::api {

namespace summary_ops {

struct summary_request {
  std::optional<revision> at;
  void describe(schema::builder& f) { describe_revision(f, at); }
};

task<summary_view> summary(const context& c, const summary_request& q) {
  if (q.at) {
    WEIR_TRY(const auto past, c.view(q.at));
    return c.run_blocking(pool_lane::history,
                          [cache = c.node->summaries, who = c.who, past] { return cache->summary_at(*past, who); });
  }
  c.node->tally->reach(c.current_epoch());
  auto now = c.node->tally->summary(c.who);
  add_divergence_attention(c, now);
  if (c.node->heartbeat && c.who.admin)
    c.node->heartbeat->add_attention(now);
  return with_cluster_attention(c, std::move(now));
}

struct flow_request {
  std::int64_t window = 3600;
  void describe(schema::builder& f) {
    f("window", window, "How far to look back. The default is 1h.").in(schema::unit::seconds).range(10, 86'400);
  }
};

result<flow_view> flow(const context& c, const flow_request& q) {
  return c.node->tally->recent_flow(c.who, c.node->clock(), q.window);
}

operations table() {
  return {
      define<summary>("summary", "GET /summary", allow::reader,
                      "Summarise the replication status of your contents and what needs attention."),
      define<flow>("flow", "GET /flow", allow::reader,
                   "Show the bytes that were added, packed, proposed and activated over time."),
  };
}

} // namespace summary_ops

} // namespace weir::api
