// The overview: totals by replication status, what needs attention, and the recent flow of data.
#include "actors/model/queue/job_records.hpp"
#include "node/operations/cluster/attention.hpp"
#include "node/operations/cluster/divergence.hpp"
#include "node/operations/core/pages.hpp"
#include "node/operations/node/heartbeat.hpp"
#include "node/operations/resolve/name_summary.hpp"
#include "node/operations/summary/tally.hpp"

namespace weir::api {

namespace summary_ops {

struct summary_request {
  std::optional<revision> at;
  void describe(schema::builder& f) { describe_revision(f, at); }
};

void add_job_attention(const context& c, summary_view& summary) {
  constexpr std::size_t max_items = 100;
  const auto state = c.newest();
  for (const auto& run : queue::lasting_failures(*state, c.who.admin ? queue::node_owner : c.who.owner).value_or({})) {
    if (!c.who.admin && queue::find_job(*state, {run.owner, run.job}).value_or({}).by_operator)
      continue;
    attention_item item;
    item.kind = "job";
    item.subject = item.name = run.job;
    item.owner = run.owner;
    item.problem = {errc::io, "The job keeps failing. " + run.message};
    item.action = "weir queue log " + run.job;
    item.count = 1;
    if (summary.attention.size() < max_items)
      summary.attention.push_back(std::move(item));
    ++summary.needs;
  }
}

task<summary_view> summary(const context& c, const summary_request& q) {
  if (q.at) {
    WEIR_TRY(const auto past, c.view(q.at));
    return c.run_blocking(pool_lane::history,
                          [cache = c.node->summaries, who = c.who, past] { return cache->summary_at(*past, who); });
  }
  c.node->tally->reach(c.current_epoch());
  auto now = c.node->tally->summary(c.who);
  add_divergence_attention(c, now);
  add_job_attention(c, now);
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

struct cost_view {
  token_amount cost, rent;
  void describe(schema::builder& f) {
    f("cost", cost, "The contents' share of the price of their current deals, in attoFIL.");
    f("rent", rent, "Their share of the rent of warm copies, in attoUSDFC per month.");
  }
};

task<cost_view> cost(const context& c, const no_request&) {
  return c.run_blocking(pool_lane::read, [state = c.newest(), who = c.who]() -> result<cost_view> {
    WEIR_TRY(const auto all, summarize_cost(*state, who));
    return cost_view{*all.cost, *all.rent};
  });
}

operations table() {
  return {
      define<summary>("summary", "GET /summary", allow::reader,
                      "Summarise the replication status of your contents and what needs attention."),
      define<cost>("cost", "GET /cost", allow::reader,
                   "Show what your contents cost, including old versions. The operator sees all."),
      define<flow>("flow", "GET /flow", allow::reader,
                   "Show the bytes that were added, packed, proposed and activated over time."),
  };
}

} // namespace summary_ops

} // namespace weir::api
