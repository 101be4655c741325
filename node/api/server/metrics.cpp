// What the node counts (https://prometheus.io/docs/instrumenting/exposition_formats/).
#include "node/api/server/metrics.hpp"

#include "actors/cluster/consensus/diverged_members.hpp"
#include "messages/support/log.hpp"
#include "node/api/server/network_metrics.hpp"
#include "node/config/schedulers.hpp"
#include "node/operations/conditions/conditions.hpp"
#include "node/operations/routing/routing_services.hpp"
#include "node/support/version.hpp"

#include <algorithm>

namespace weir::api {

namespace {

/// One scrape. Records that cannot be read are left out of the counts.
struct scrape {
  scrape(const services& of, const condition_report& report, const network_metrics& peers)
      : node{of}, summary{report.summary}, conditions{report.conditions}, cluster{report.cluster},
        totals{report.totals}, swarm{peers.swarm}, dhts{peers.dhts} {
    for (const auto& s : schedulers_of(node.options.schedulers, node.options.hot_layer))
      open_jobs[s.name] = 0;
    if (const auto keys = records->keys<records::ffs_open_jobs>()) {
      for (const auto& key : *keys)
        ++open_jobs[std::get<0>(key)];
      all_open_jobs = keys->size();
    } else {
      open_jobs.clear(); // no sample, instead of a zero
    }
    (void)records->each<ffs::webhook>([&](const stored<ffs::webhook>& h) {
      ++(h.value.failures > 0 ? failing_hooks : delivering_hooks);
      if (h.value.failures > 0) // the record of one that delivers may be out of date
        backlog = std::max(backlog, records->at().value - std::min(records->at().value, h.value.told.value));
    });
  }

  template <class Number>
  void put(Number value, std::string_view label_value = {}) {
    text += label.empty() ? fmt::format("{} {}\n", name, value)
                          : fmt::format("{}{{{}=\"{}\"}} {}\n", name, label, label_value, value);
  }
  template <class Map>
  void put_each(const Map& values) {
    for (const auto& [label_value, value] : values)
      put(value, label_value);
  }
  template <class Row, class Number>
  void put_each(const std::vector<Row>& rows, Number Row::*value) {
    for (const auto& row : rows)
      put(row.*value, row.name);
  }
  /// `labels` is empty or a list such as `method="GET"`.
  void histogram(const latency_histogram& h, const std::string& labels = {}) {
    const auto totals = h.snapshot();
    const auto bucket = std::string{name} + "_bucket{" + labels + (labels.empty() ? "le=\"" : ",le=\"");
    for (std::size_t i = 0; i < latency_bounds.size(); ++i)
      text += bucket + fmt::format("{}\"}} {}\n", latency_bounds[i], totals.at_most[i]);
    text += bucket + "+Inf\"} " + std::to_string(totals.count) + "\n";
    const auto braced = labels.empty() ? labels : "{" + labels + "}";
    text += fmt::format("{0}_sum{1} {2}\n{0}_count{1} {3}\n", name, braced, totals.seconds, totals.count);
  }

  const services& node;
  const summary_view& summary;
  const std::vector<condition>& conditions;
  const health::cluster_survey& cluster;
  const health::node_totals& totals;
  const swarm_figures& swarm;
  const std::vector<routing::dht_figures>& dhts;
  node_figures figures = node.figures();
  snapshot records = node.newest();
  std::vector<service_status> statuses = node.actors.directory->statuses();
  std::vector<blocking_pool::lane_load> lanes = node.actors.pool->load();
  std::map<std::string, std::uint64_t> open_jobs;
  std::uint64_t all_open_jobs = 0, delivering_hooks = 0, failing_hooks = 0, backlog = 0;
  std::string_view name, label; ///< of the family that is being written
  std::string text;
};

struct metric_family {
  std::string_view name, type, labels, help;
  void (*write)(scrape&);
};

constexpr metric_family metric_families[] = {
    {"weir_info", "gauge", "version", "Version of the node.", [](scrape& s) { s.put(1, version()); }},
    {"weir_uptime_seconds", "gauge", "", "Time since the start.",
     [](scrape& s) { s.put((s.node.clock().value - s.node.started.value) / 1000); }},
    {"weir_revision", "gauge", "", "Revision of the latest committed transaction.",
     [](scrape& s) { s.put(s.node.commits.records->head().value); }},
    {"weir_cluster_diverged", "gauge", "", "Members whose records differ from the cluster's, as far as this one knows.",
     [](scrape& s) { s.put(s.node.cluster ? cluster::diverged_members(*s.node.commits.records).size() : 0); }},
    {"weir_epoch", "gauge", "", "Current chain epoch.", [](scrape& s) { s.put(s.figures.now.value); }},
    {"weir_finalized_epoch", "gauge", "", "Newest epoch that cannot be reverted.",
     [](scrape& s) { s.put(s.figures.finalized.value); }},
    {"weir_chain_connected", "gauge", "", "1 while the chain node answers and is in sync.",
     [](scrape& s) { s.put(s.figures.chain_connected ? 1 : 0); }},
    {"weir_store_bytes", "gauge", "of", "Bytes in the block store, in piece files, and free on the disk.",
     [](scrape& s) {
       s.put(s.figures.block_bytes, "blocks");
       s.put(s.figures.piece_bytes, "pieces");
       s.put(s.figures.free_bytes, "free");
     }},
    {"weir_blocks", "gauge", "", "Blocks of the contents that are stored locally.",
     [](scrape& s) { s.put(s.figures.blocks); }},
    {"weir_memory_bytes", "gauge", "", "Resident memory.", [](scrape& s) { s.put(s.figures.rss); }},
    {"weir_contents", "gauge", "state", "Contents by state.",
     [](scrape& s) { s.put_each(s.totals.contents_by_state); }},
    {"weir_verdicts", "gauge", "verdict", "Contents by verdict.",
     [](scrape& s) {
       std::size_t i = 0;
       for (const char* verdict : {"safe", "at-risk", "in-progress", "lost", "unprotected"})
         s.put(s.summary.health.at(i++).count, verdict);
     }},
    {"weir_conditions", "gauge", "code, severity",
     "[Conditions](monitoring.md#conditions) that are not muted, by code and by the severity `warning` or `serious`.",
     [](scrape& s) {
       for (const auto& kind : health::condition_kinds())
         for (const auto level : {severity::warning, severity::serious})
           s.text += fmt::format("{}{{code=\"{}\",severity=\"{}\"}} {}\n", s.name, kind.name, to_string(level),
                                 std::ranges::count_if(s.conditions, [&](const condition& c) {
                                   return c.type == kind.code && c.severity == level && !c.is_muted;
                                 }));
     }},
    {"weir_muted_conditions", "gauge", "", "Conditions that the operator has muted.",
     [](scrape& s) { s.put(std::ranges::count(s.conditions, true, &condition::is_muted)); }},
    {"weir_risks", "gauge", "cause", "Pieces with a risk by cause. For `chain`, 1 while the deals are not followed.",
     [](scrape& s) {
       s.put_each(s.totals.pieces_by_risk);
       s.put(std::ranges::count(s.conditions, "chain", &condition::kind), "chain");
     }},
    {"weir_as_of_timestamp_seconds", "gauge", "", "Time of the newest head up to which the deals were followed, or 0.",
     [](scrape& s) { s.put(s.summary.dates.as_of.value / 1000); }},
    {"weir_kept_until_timestamp_seconds", "gauge", "",
     "When the first piece would be with no provider if the node did nothing more, or 0.",
     [](scrape& s) { s.put(s.summary.dates.kept_until.value / 1000); }},
    {"weir_deals", "gauge", "state", "Deals by state.", [](scrape& s) { s.put_each(s.summary.deals); }},
    {"weir_events_total", "counter", "kind", "Events since the start by kind.",
     [](scrape& s) { s.put_each(s.totals.events); }},
    {"weir_queue_length", "gauge", "queue", "Entries in each bounded queue.",
     [](scrape& s) {
       for (const auto& q : s.figures.queues)
         s.put(q.length, q.name);
     }},
    {"weir_service_open_requests", "gauge", "service", "Requests that a service has not answered yet.",
     [](scrape& s) { s.put_each(s.statuses, &service_status::open_requests); }},
    {"weir_service_queued_items", "gauge", "service", "Items that wait for a pass of a service or are in one.",
     [](scrape& s) { s.put_each(s.statuses, &service_status::queued); }},
    {"weir_service_failing_items", "gauge", "service", "Items whose last pass failed.",
     [](scrape& s) { s.put_each(s.statuses, &service_status::failing); }},
    {"weir_announcements", "gauge", "state",
     "Public roots, files and folders that wait to be announced, or for a retry.",
     [](scrape& s) {
       s.put(s.node.routing->parts.root_gauges->waiting.load(), "waiting");
       s.put(s.node.routing->parts.root_gauges->failed.load(), "failed");
     }},
    {"weir_announcement_sweep_timestamp_seconds", "gauge", "",
     "When the last complete sweep over them began, or 0 if none has ended since the start.",
     [](scrape& s) { s.put(s.node.routing->parts.root_gauges->last_sweep_ms.load() / 1000); }},
    {"weir_pool_running_jobs", "gauge", "lane", "Blocking work that is running, by lane of the pool.",
     [](scrape& s) { s.put_each(s.lanes, &blocking_pool::lane_load::running); }},
    {"weir_pool_waiting_jobs", "gauge", "lane", "Blocking work that waits for a thread, by lane of the pool.",
     [](scrape& s) { s.put_each(s.lanes, &blocking_pool::lane_load::waiting); }},
    {"weir_http_request_duration_seconds", "histogram", "method, route",
     "Time from an API request's headers to the response's headers, for routes that have been used.",
     [](scrape& s) {
       for (const auto& [route, latency] : s.node.request_latency)
         if (latency.snapshot().count > 0)
           s.histogram(latency, "method=\"" + route.first + "\",route=\"" + route.second + "\"");
     }},
    {"weir_journal_write_duration_seconds", "histogram", "",
     "Time to write and sync one group of transactions to the journal.",
     [](scrape& s) { s.histogram(journal_latency()); }},
    {"weir_cluster_majority", "gauge", "", "1 while this member hears a majority. A node that is alone is its own.",
     [](scrape& s) { s.put(s.cluster.has_majority ? 1 : 0); }},
    {"weir_cluster_leader", "gauge", "", "1 on the leader, and on a node that is alone.",
     [](scrape& s) { s.put(s.cluster.leading ? 1 : 0); }},
    {"weir_cluster_members", "gauge", "state", "Members by state, as this member sees them.",
     [](scrape& s) {
       for (const char* state : {"healthy", "draining", "silent", "failed"})
         s.put(std::ranges::count(s.cluster.members, state, &health::member_survey::state), state);
     }},
    {"weir_cluster_lag_revisions", "gauge", "member", "Revisions that each member is behind the newest one.",
     [](scrape& s) {
       if (s.cluster.members.empty())
         s.put(0);
       for (const auto& m : s.cluster.members)
         s.put(m.lag, std::ranges::count(s.cluster.members, m.name, &health::member_survey::name) == 1 ? m.name : m.id);
     }},
    {"weir_cluster_objects", "gauge", "state", "Pins, contents and pieces by the state of their copies on members.",
     [](scrape& s) { s.put_each(s.cluster.objects.states); }},
    {"weir_cluster_lost_objects", "gauge", "", "Pins, contents and pieces that have lost their last copy on a member.",
     [](scrape& s) { s.put(s.cluster.objects.lost); }},
    {"weir_swarm_peers", "gauge", "direction", "Connected IPFS peers, by the direction of their newest connection.",
     [](scrape& s) {
       s.put(s.swarm.inbound_peers, "inbound");
       s.put(s.swarm.outbound_peers, "outbound");
     }},
    {"weir_swarm_connections", "gauge", "", "Connections to peers.", [](scrape& s) { s.put(s.swarm.connections); }},
    {"weir_swarm_streams", "gauge", "", "Open streams on those connections.",
     [](scrape& s) { s.put(s.swarm.streams); }},
    {"weir_swarm_buffered_bytes", "gauge", "", "Bytes in the buffers of those streams.",
     [](scrape& s) { s.put(s.swarm.buffered_bytes); }},
    {"weir_swarm_reachability", "gauge", "state", "1 for the state that says whether the internet can dial the node.",
     [](scrape& s) {
       for (const std::string_view state : {"unknown", "reachable", "unreachable"})
         s.put(s.swarm.reachability == state ? 1 : 0, state);
     }},
    {"weir_bitswap_blocks_total", "counter", "direction", "Blocks exchanged with peers since the start.",
     [](scrape& s) {
       s.put(s.swarm.blocks_sent, "sent");
       s.put(s.swarm.blocks_received, "received");
     }},
    {"weir_bitswap_bytes_total", "counter", "direction", "Bytes of those blocks.",
     [](scrape& s) {
       s.put(s.swarm.bytes_sent, "sent");
       s.put(s.swarm.bytes_received, "received");
     }},
    {"weir_bitswap_ignored_wants_total", "counter", "", "Wants that were ignored because a peer's queue was full.",
     [](scrape& s) { s.put(s.swarm.wants_ignored); }},
    {"weir_bitswap_dropped_peers_total", "counter", "", "Peers that were disconnected for invalid messages or blocks.",
     [](scrape& s) { s.put(s.swarm.peers_dropped); }},
    {"weir_dht_server", "gauge", "dht", "1 while the node answers queries on the public or the local DHT.",
     [](scrape& s) { s.put_each(s.dhts, &routing::dht_figures::is_server); }},
    {"weir_dht_peers", "gauge", "dht", "Peers in the routing table.",
     [](scrape& s) { s.put_each(s.dhts, &routing::dht_figures::table_size); }},
    {"weir_dht_running_lookups", "gauge", "dht", "Lookups that are running.",
     [](scrape& s) { s.put_each(s.dhts, &routing::dht_figures::running_lookups); }},
    {"weir_dht_lookups_total", "counter", "dht", "Lookups that have ended since the start.",
     [](scrape& s) { s.put_each(s.dhts, &routing::dht_figures::lookups); }},
    {"weir_dht_failed_lookups_total", "counter", "dht", "Those of them that no peer answered.",
     [](scrape& s) { s.put_each(s.dhts, &routing::dht_figures::failed_lookups); }},
    {"weir_dht_served_requests_total", "counter", "dht", "Requests of peers since the start.",
     [](scrape& s) { s.put_each(s.dhts, &routing::dht_figures::requests_served); }},
    {"weir_dht_record_bytes", "gauge", "dht",
     "Size of the records that the node holds, as it counts against their limit.",
     [](scrape& s) { s.put_each(s.dhts, &routing::dht_figures::record_bytes); }},
    {"weir_ffs_instances", "gauge", "", "FFS instances.",
     [](scrape& s) {
       std::uint64_t count = 0;
       (void)s.records->scan_raw(table_id::ffs_instances, {}, [&](auto, auto, auto) { return ++count != 0; });
       s.put(count);
     }},
    {"weir_ffs_open_jobs", "gauge", "scheduler", "Jobs that have not ended, by scheduler.",
     [](scrape& s) { s.put_each(s.open_jobs); }},
    {"weir_ffs_jobs", "gauge", "state", "Jobs that have not ended, by state.",
     [](scrape& s) {
       const auto running = std::min(s.all_open_jobs, s.totals.running_jobs);
       s.put(s.all_open_jobs - running, "queued");
       s.put(running, "in_progress");
     }},
    {"weir_ffs_jobs_ended_total", "counter", "state", "Jobs that ended since the start, by state.",
     [](scrape& s) {
       auto counts = s.totals.events;
       for (const std::string_view name : {"job.done", "job.failed", "job.cancelled"})
         s.put(counts[name], name.substr(4));
     }},
    {"weir_ffs_webhooks", "gauge", "state", "Webhooks by delivery state.",
     [](scrape& s) {
       s.put(s.delivering_hooks, "delivering");
       s.put(s.failing_hooks, "failing");
     }},
    {"weir_ffs_webhook_backlog_revisions", "gauge", "", "Largest backlog of a failing webhook, in revisions.",
     [](scrape& s) { s.put(s.backlog); }},
};

} // namespace

std::string metrics_text(const services& node, const condition_report& report, const network_metrics& network) {
  scrape s{node, report, network};
  for (const auto& family : metric_families) {
    s.name = family.name;
    s.label = family.labels;
    s.text += fmt::format("# HELP {0} {1}\n# TYPE {0} {2}\n", family.name, family.help, family.type);
    family.write(s);
  }
  return std::move(s.text);
}

std::string metrics_reference() {
  std::string page = "# Metrics\n\nThis page is generated from the program by `./dev docs`. Do not edit it.\n\n"
                     "`GET /metrics` on the API listener serves these in Prometheus' text format.\n\n"
                     "| Name | Type | Labels | Meaning |\n|---|---|---|---|\n";
  for (const auto& family : metric_families)
    page += fmt::format("| `{}` | {} | {} | {} |\n", family.name, family.type, family.labels, family.help);
  return page;
}

} // namespace weir::api
