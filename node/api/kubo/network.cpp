// The swarm, name and routing commands. Each calls Weir's operation for the same thing.
#include "actors/ipfs/swarm/requests.hpp"
#include "adapters/libp2p/core/address.hpp"
#include "messages/types/base64.hpp"
#include "node/api/kubo/command.hpp"
#include "node/operations/core/call.hpp"
#include "node/operations/core/pages.hpp"
#include "node/operations/ipfs/ipfs_services.hpp"
#include "node/operations/ipfs/own_peer.hpp"
#include "node/operations/ipfs/swarm_figures.hpp"
#include "node/operations/routing/names.hpp"

#include <cmath>

namespace weir::api::kubo {

namespace network {

constexpr int value_event = 5; // go-libp2p's routing.Value

std::string last_segment(const std::string& text) {
  return text.substr(text.rfind('/') + 1);
}

json::value identity_of_peer(const ipfs::swarm_peer_view& peer) {
  auto addresses = json::array();
  for (const auto& address : peer.listen_addresses)
    addresses.items.push_back(json::scalar(address + "/p2p/" + peer.id));
  return json::object({{"ID", peer.id},
                       {"PublicKey", ""},
                       {"Addresses", addresses},
                       {"AgentVersion", peer.agent},
                       {"Protocols", json::array_of(peer.protocols)}});
}

task<json::value> peers(const command& c) {
  WEIR_CO_TRY(const bool verbose, c.flag("verbose", false, "v"));
  WEIR_CO_TRY(const bool directions, c.flag("direction", verbose));
  WEIR_CO_TRY(const bool latencies, c.flag("latency", verbose));
  WEIR_CO_TRY(const bool identities, c.flag("identify", verbose));
  WEIR_AWAIT(const auto connected, call(c.http, ipfs::list_swarm_peers_request{}));
  auto list = json::array();
  for (const auto& peer : connected.items) {
    const int direction = !directions ? 0 : peer.direction == "inbound" ? 1 : 2;
    auto item = json::object({{"Addr", peer.address}, {"Peer", peer.id}, {"Direction", direction}});
    if (latencies) // Kubo's word for one that has not been measured
      item.members.emplace_back("Latency", json::scalar("n/a"));
    if (identities)
      item.members.emplace_back("Identify", identity_of_peer(peer));
    list.items.push_back(std::move(item));
  }
  co_return json::object({{"Peers", list}});
}

task<json::value> addresses(const command& c) {
  WEIR_AWAIT(const auto connected, call(c.http, ipfs::list_swarm_peers_request{}));
  auto known = json::object();
  for (const auto& peer : connected.items)
    known.members.emplace_back(peer.id, json::array_of(peer.listen_addresses));
  co_return json::object({{"Addrs", known}});
}

task<json::value> own_addresses(const command& c) {
  WEIR_CO_TRY(const bool with_id, c.flag("id"));
  WEIR_AWAIT(const auto self, own_peer::load(c.http));
  co_return json::object({{"Strings", json::array_of(with_id ? self.addresses : self.listen_addresses())}});
}

/// Clients test their connection with it, so every reader may ask. The rates are averages since the previous call.
task<json::value> bandwidth(const command& c) {
  const auto ipfs = c.http.node->ipfs;
  const auto read = [ipfs]() -> result<swarm_figures> { return read_swarm_figures(*ipfs); };
  WEIR_AWAIT(const auto total, c.http.run_blocking(pool_lane::read, read));
  const auto now = std::chrono::steady_clock::now();
  const auto last = std::exchange(ipfs->last_traffic, {now, total.bytes_received, total.bytes_sent});
  const auto elapsed_ms = static_cast<std::uint64_t>((now - last.time) / std::chrono::milliseconds{1}) + 1;
  const auto rate = [elapsed_ms](std::uint64_t from, std::uint64_t to) {
    return (to - std::min(from, to)) * 1000 / elapsed_ms;
  };
  co_return json::object({{"TotalIn", total.bytes_received},
                          {"TotalOut", total.bytes_sent},
                          {"RateIn", rate(last.received, total.bytes_received)},
                          {"RateOut", rate(last.sent, total.bytes_sent)}});
}

/// Calls the operation once for each argument, which is its only field.
template <class Request>
task<nothing> for_each_peer(const command& c) {
  for (const auto& argument : c.arguments) {
    WEIR_CO_CHECK(c.check_open());
    WEIR_AWAIT_CHECK(call(c.http, Request{{argument}}));
  }
  co_return nothing{};
}

template <class Request>
task<json::value> change_connections(const command& c) {
  WEIR_AWAIT_CHECK(for_each_peer<Request>(c));
  const std::string verb = std::is_same_v<Request, ipfs::connect_peer_request> ? "connect " : "disconnect ";
  auto lines = json::array();
  for (const auto& address : c.arguments)
    lines.items.push_back(json::scalar(verb + last_segment(address).append(" success")));
  co_return json::object({{"Strings", lines}});
}

template <class Request>
task<std::string> change_peering(const command& c) {
  WEIR_AWAIT_CHECK(for_each_peer<Request>(c));
  std::string lines;
  for (const auto& address : c.arguments)
    lines += json_line(json::object({{"ID", last_segment(address)}, {"Status", "success"}}));
  co_return lines;
}

task<json::value> list_peering(const command& c) {
  WEIR_AWAIT(auto peering, call(c.http, ipfs::list_peering_request{}));
  auto list = json::array();
  for (auto& peer : peering.items) {
    for (auto& address : peer.addresses)
      address.erase(address.rfind("/p2p/"));
    list.items.push_back(json::object({{"ID", peer.id}, {"Addrs", json::array_of(peer.addresses)}}));
  }
  co_return json::object({{"Peers", list}});
}

/// Reads an option such as "1h30m" or "1.5h" in whole seconds.
result<std::uint32_t> seconds_of(const command& c, std::uint32_t absent, std::string_view name,
                                 std::string_view alias = {}) {
  WEIR_TRY(const auto seconds, c.seconds(name, alias));
  return seconds ? static_cast<std::uint32_t>(std::llround(*seconds)) : absent;
}

task<json::value> publish(const command& c) {
  routing::publish_name_request request{c.arguments[0], c.option("key", "k").value_or("self")};
  WEIR_CO_TRY(request.lifetime_s, seconds_of(c, request.lifetime_s, "lifetime", "t"));
  WEIR_CO_TRY(request.ttl_s, seconds_of(c, request.ttl_s, "ttl"));
  if (c.option("sequence")) {
    WEIR_CO_TRY(const auto sequence, c.number("sequence", 0));
    if (sequence < 0)
      co_return fail(errc::invalid_argument, "The option `sequence` must not be negative.");
    request.sequence = static_cast<std::uint64_t>(sequence);
  }
  WEIR_AWAIT(const auto record, call(c.http, request));
  WEIR_CO_TRY(const auto name, c.encode_key(record.name));
  co_return json::object({{"Name", name}, {"Value", record.value}});
}

task<json::value> put_record(const command& c) {
  WEIR_AWAIT(const auto record,
             call(c.http, routing::put_name_request{{c.arguments[0]}, {to_bytes(as_bytes(c.file))}}));
  WEIR_CO_TRY(const auto peer, libp2p::peer_id::parse(record.name));
  co_return json::object({{"ID", peer.text()}, {"Type", value_event}, {"Name", record.name}, {"Extra", ""}});
}

/// As bytes for `name get`, and as an event for `routing get`.
task<std::string> get_record(const command& c) {
  WEIR_AWAIT(const auto found, call(c.http, name_ops::get_request{{c.arguments[0]}}));
  if (c.sends_bytes)
    co_return std::string{as_text(found.record.data)};
  co_return json_line(json::object({{"Type", value_event}, {"Extra", base64_encode(found.record.data)}}));
}

} // namespace network

task<json::value> resolve_name(const command& c) {
  WEIR_CO_TRY(const bool recursive, c.flag("recursive", true, "r"));
  WEIR_CO_TRY(const bool no_cache, c.flag("nocache", false, "n"));
  WEIR_AWAIT(const auto self, own_peer::load(c.http));
  WEIR_CO_TRY(const auto shared, c.http.newest()->find<ipns_key>(routing::cluster_key_label));
  const auto own = c.http.balanced && shared ? shared->value.name : self.id;
  const name_ops::resolve_request request{c.arguments.empty() ? own : c.arguments[0], !recursive, no_cache};
  WEIR_AWAIT(const auto resolved, call(c.http, request));
  co_return json::object({{"Path", resolved.path}});
}

command_table network_commands() {
  using namespace network;
  return {
      {"stats/bw", run_task<bandwidth>, allow::reader},
      {"swarm/peers", run_task<peers>, allow::admin},
      {"swarm/addrs", run_task<addresses>, allow::admin},
      {"swarm/addrs/local", run_task<own_addresses>, allow::reader},
      {"swarm/addrs/listen", run_task<own_addresses>, allow::reader},
      {"swarm/connect", run_task<change_connections<ipfs::connect_peer_request>>, allow::admin, 1, many_arguments},
      {"swarm/disconnect", run_task<change_connections<ipfs::disconnect_peer_request>>, allow::admin, 1,
       many_arguments},
      {"swarm/peering/add", run_task<change_peering<ipfs::add_peering_request>>, allow::admin, 1, many_arguments},
      {"swarm/peering/rm", run_task<change_peering<ipfs::remove_peering_request>>, allow::admin, 1, many_arguments},
      {"swarm/peering/ls", run_task<list_peering>, allow::admin},
      {"name/publish", run_task<publish>, allow::admin, 1, 1},
      {"name/resolve", run_task<resolve_name>, allow::reader, 0, 1},
      {"name/get", run_task<get_record>, allow::reader, 1, 1, body_use::arguments, true},
      {"name/put", run_task<put_record>, allow::admin, 1, 1, body_use::small_file},
      {"routing/get", run_task<get_record>, allow::reader, 1, 1},
      {"routing/put", run_task<put_record>, allow::admin, 1, 1, body_use::small_file},
  };
}

} // namespace weir::api::kubo
