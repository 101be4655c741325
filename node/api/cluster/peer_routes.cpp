// /id, /peers, /health, /monitor and /ipfs/gc.
#include "actors/cluster/members/member_service.hpp"
#include "actors/ipfs/swarm/requests.hpp"
#include "actors/model/replicas/components.hpp"
#include "messages/types/text.hpp"
#include "node/api/cluster/rest.hpp"
#include "node/operations/core/call.hpp"
#include "node/operations/core/pages.hpp"
#include "node/operations/store/requests.hpp"
#include "node/support/version.hpp"

#include <set>

namespace weir::api::cluster_rest {

namespace peering {

using cluster::candidate;

/// Clients choose their behaviour by it, so it names the ipfs-cluster whose API this follows.
constexpr const char* cluster_version = "1.1.6";

cluster::components& components_of(const command& c) {
  return cluster::components_of(*c.http.node->cluster);
}

result<cluster::roster> roster_of(const command& c) {
  return read_roster(*c.http.node->cluster, *c.http.newest());
}

json::value id_object(const command& c, const candidate& of, const cluster::roster& members) {
  std::vector<std::string> ids;
  std::vector<cluster::member> others;
  for (const auto& m : members) {
    ids.push_back(m.member.id);
    if (m.member.id != of.member.id)
      others.push_back(m.member);
  }
  return json::object({{"id", of.member.id},
                       {"peername", of.member.name},
                       {"addresses", json::array_of(cluster::origins_of({of.member}))},
                       {"cluster_peers", json::array_of(ids)},
                       {"cluster_peers_addresses", json::array_of(cluster::origins_of(others))},
                       {"version", cluster_version},
                       {"commit", "weir/" + of.member.software},
                       {"rpc_protocol_version", "/weir/cluster"},
                       {"error", of.responsive ? "" : "The member does not respond."},
                       {"ipfs", ipfs_of(c.http, of.member)}});
}

status id(const command& c) {
  WEIR_TRY(const auto members, roster_of(c));
  const auto* self = find_candidate(members, c.http.node->cluster->self);
  if (self == nullptr)
    return fail(errc::precondition, "This node was removed from its cluster.");
  c.finish(id_object(c, *self, members));
  return {};
}

status peers(const command& c) {
  WEIR_TRY(const auto members, roster_of(c));
  std::string lines;
  for (const auto& m : members)
    lines += kubo::json_line(id_object(c, m, members));
  c.finish(std::move(lines));
  return {};
}

status add_peer(const command& /*c*/) {
  return fail(errc::unsupported, "A node joins with an invitation. Run `weir cluster invite`.");
}

status no_content(const command& c) {
  c.http.respond(http::response::empty(204));
  return {};
}

task<nothing> remove_peer(command c) {
  cluster::remove_member_request request;
  request.member = c.http.x->request().capture("peer");
  WEIR_AWAIT_CHECK(call(c.http, request));
  co_return to_result(no_content(c));
}

status version(const command& c) {
  c.finish(json::object({{"version", std::string{cluster_version} + "+weir." + std::string{weir::version()}}}));
  return {};
}

json::value metric_object(const command& c, const cluster::metric& m) {
  const auto lifetime = 3 * static_cast<std::int64_t>(c.http.node->cluster->settings.metric_interval_ms);
  const cluster::member_report report{.metrics = {{m.name, m.value}}};
  return json::object({{"name", m.name},
                       {"peer", m.peer},
                       {"value", m.value},
                       {"expire", (m.received.value + lifetime) * 1'000'000},
                       {"valid", m.valid},
                       {"weight", m.name == cluster::metrics::free_space ? report.number(m.name) : 0},
                       {"partitionable", m.name == cluster::metrics::tags},
                       {"received_at", m.received.value * 1'000'000}});
}

task<nothing> metrics(command c) {
  const std::string name{c.http.x->request().capture("name")};
  WEIR_AWAIT(const auto found, c.http.ask(ask_time, components_of(c).monitor, atom::list_v, name));
  std::set<std::string> names;
  auto list = json::array();
  for (const auto& m : found.items) {
    names.insert(m.name);
    if (m.valid)
      list.items.push_back(metric_object(c, m));
  }
  c.finish(name.empty() ? json::array_of(names) : list);
  co_return nothing{};
}

task<nothing> alerts(command c) {
  WEIR_AWAIT(const auto found, c.http.ask(ask_time, components_of(c).monitor, atom::alerts_v));
  auto list = json::array();
  for (const auto& m : found.items)
    list.items.emplace_back(metric_object(c, m))
        .members.emplace_back("triggered_at", json::scalar(time_text(m.received)));
  c.finish(list);
  co_return nothing{};
}

/// Shows the links of this member and of its IPFS node.
task<nothing> graph(command c) {
  WEIR_AWAIT(const auto swarm, c.http.ask(ask_time, components_of(c).connector, atom::swarm_v));
  WEIR_CO_TRY(const auto members, roster_of(c));
  const auto& self = c.http.node->cluster->self;
  std::map<std::string, json::value> names, trusted, daemons, links, ipfs_links;
  links[self] = json::array();
  for (const auto& m : members) {
    const auto& id = m.member.id;
    names[id] = json::scalar(m.member.name);
    trusted[id] = json::scalar(true);
    daemons[id] = ipfs_of(c.http, m.member)["id"];
    links.try_emplace(id, json::array());
    ipfs_links[daemons[id].text] = id == self ? json::array_of(swarm.items) : json::array();
    if (m.responsive && id != self)
      links[self].items.push_back(json::scalar(id));
  }
  c.finish(json::object({{"cluster_id", self},
                         {"id_to_peername", json::object_of(names)},
                         {"ipfs_links", json::object_of(ipfs_links)},
                         {"cluster_links", json::object_of(links)},
                         {"cluster_trust_links", json::object_of(trusted)},
                         {"cluster_to_ipfs", json::object_of(daemons)}}));
  co_return nothing{};
}

task<nothing> bandwidth(command c) {
  WEIR_AWAIT(const auto listed, call(c.http, ipfs::list_swarm_peers_request{}));
  std::uint64_t in = 0, out = 0;
  for (const auto& peer : listed.items) {
    in += peer.bytes_received;
    out += peer.bytes_sent;
  }
  c.finish(json::object({{"libp2p", json::object({{"total_in", in}, {"total_out", out}})}}));
  co_return nothing{};
}

/// A member deletes a copy's blocks when it releases the copy, so only the blocks of imports are left to collect.
task<nothing> collect_garbage(command c) {
  WEIR_AWAIT_CHECK(call(c.http, collect_garbage_request{}));
  WEIR_CO_TRY(const auto self, c.http.newest()->get<cluster::member>(c.http.node->cluster->self));
  auto peers = json::object();
  peers.members.emplace_back(
      self.value.id, json::object({{"peer", self.value.id}, {"peername", self.value.name}, {"keys", json::array()}}));
  c.finish(json::object({{"peer_map", std::move(peers)}}));
  co_return nothing{};
}

} // namespace peering

json::value ipfs_of(const context& c, const cluster::member& m) {
  const auto reports = cluster::components_of(*c.node->cluster).reports();
  const auto report = reports->find(m.id);
  const auto addresses =
      split_at(report == reports->end() ? "" : value_of(report->second.metrics, cluster::metrics::ipfs), ' ');
  const auto id = addresses.empty() ? m.id : addresses.front().substr(addresses.front().rfind('/') + 1);
  return json::object({{"id", id}, {"addresses", json::array_of(addresses)}, {"error", ""}});
}

std::vector<route> peer_routes() {
  using namespace peering;
  return {{"GET", "/id", id, allow::admin},
          {"GET", "/version", peering::version, {access::role::user}},
          {"GET", "/peers", peers, allow::admin},
          {"POST", "/peers", add_peer, allow::admin},
          {"DELETE", "/peers/{peer}", task_route<remove_peer>, allow::admin},
          {"GET", "/health", no_content, allow::anyone},
          {"GET", "/health/graph", task_route<graph>, allow::admin},
          {"GET", "/health/alerts", task_route<alerts>, allow::admin},
          {"GET", "/health/bandwidth", task_route<bandwidth>, allow::admin},
          {"GET", "/monitor/metrics", task_route<metrics>, allow::admin},
          {"GET", "/monitor/metrics/{name}", task_route<metrics>, allow::admin},
          {"POST", "/ipfs/gc", task_route<collect_garbage>, allow::admin}};
}

} // namespace weir::api::cluster_rest
