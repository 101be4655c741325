// The node itself: its version, network, resources and configuration.
#include "node/operations/node/info.hpp"

#include "actors/model/deals/piece_copies.hpp"
#include "node/config/archive_settings.hpp"
#include "node/config/cluster_policy.hpp"
#include "node/operations/node/catalog_status.hpp"
#include "node/support/version.hpp"

namespace weir::schema {

void describe(builder& f, api::node_figures::queue& q) {
  f("name", q.name);
  f("length", q.length);
  f("limit", q.limit);
}

} // namespace weir::schema

namespace weir::api {

live_node_view live_node_view::of(const services& node) {
  live_node_view view{node.figures()};
  view.free_bytes = view.free_bytes >> 20 << 20;
  view.rss = view.rss >> 20 << 20;
  if (view.chain_problem.code != errc::none)
    view.chain_issue = {view.chain_problem.code, view.chain_problem.message};
  return view;
}

void live_node_view::describe(schema::builder& f) {
  f("epoch", now);
  f("finalizedEpoch", finalized);
  f.group("chain", [&](schema::builder& g) {
    g("connected", chain_connected);
    g("lagEpochs", chain_lag);
    g("problem", chain_issue);
  });
  f.group("store", [&](schema::builder& g) {
    g("blocks", blocks);
    g("blockBytes", block_bytes);
    g("pieceBytes", piece_bytes);
    g("freeBytes", free_bytes);
  });
  f.group("memory", [&](schema::builder& g) { g("rss", rss); });
  f("queues", queues);
}

namespace node_ops {

struct node_view : live_node_view {
  std::string version, role;
  unix_ms started;
  std::int64_t uptime = 0, seconds_per_epoch = epoch_seconds;
  revision head;
  std::string s3_url;
  owner_id owner;
  schema::map<std::string> config;
  std::string api_url;
  bool needs_vault = false;
  void describe(schema::builder& f) {
    f.named("Node");
    f("version", version);
    f("network", network);
    f("role", role);
    f("startedAt", started);
    f("uptimeSeconds", uptime);
    f("revision", head);
    f("genesisTime", genesis_time, "In seconds since 1970.");
    f("epochSeconds", seconds_per_epoch);
    f("s3Url", s3_url, "The endpoint of the S3 API; empty if it is off.");
    f("owner", owner, "The caller.");
    live_node_view::describe(f);
    f("config", config, "The settings in force. Only for the operator.").omit_empty();
    f("apiUrl", api_url, "The setting `api-url`, with which links to this node begin.").omit_empty();
    f("needsVault", needs_vault, "The node has no network, and keeps its data in vaults.").omit_empty();
  }
};

result<node_view> get(const context& c, const no_request&) {
  const auto& node = *c.node;
  node_view view{live_node_view::of(node), std::string{version()}, std::string{to_string(node.options.role)},
                 node.started, (node.clock().value - node.started.value) / 1000};
  view.s3_url = node.options.s3_url;
  view.head = node.commits.records->head();
  view.owner = c.who.owner;
  view.api_url = node.options.api_url;
  WEIR_TRY(view.needs_vault, needs_vault(*c.newest()));
  if (c.who.admin) {
    WEIR_TRY(auto options, options_in_force(*c.newest(), node.options));
    WEIR_CHECK(show_stored_settings(*c.newest(), node.actors.archive.get(), options));
    std::ranges::copy(settings_in_force(options), std::back_inserter(view.config));
  }
  return view;
}

operations table() {
  return {define<get>("node", "GET /node", allow::reader, "Show the node's version, network, resources and settings."),
          doctor_operation(),
          service_status_operation(),
          catalog_status_operation(),
          catalog_write_operation(),
          catalog_check_operation()};
}

} // namespace node_ops

} // namespace weir::api
