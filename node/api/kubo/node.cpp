// The commands that describe the node: id, version, config show, repo stat and repo version.
#include "messages/types/base64.hpp"
#include "node/api/kubo/command.hpp"
#include "node/operations/core/call.hpp"
#include "node/operations/core/pages.hpp"
#include "node/operations/ipfs/ipfs_services.hpp"
#include "node/operations/ipfs/own_peer.hpp"
#include "node/operations/store/requests.hpp"
#include "node/support/version.hpp"

namespace weir::api::kubo {

namespace node_info {

// Clients choose their behaviour by these, so they name the Kubo whose RPC this follows.
constexpr const char* kubo_version = "0.40.1";
constexpr const char* repo_version = "18";

std::string agent() {
  return "weir/" + std::string{weir::version()};
}

status version(const command& c) {
  c.finish(json::object(
      {{"Version", kubo_version}, {"Commit", agent()}, {"Repo", repo_version}, {"System", "linux"}, {"Golang", ""}}));
  return {};
}

status repository_version(const command& c) {
  c.finish(json::object({{"Version", repo_version}}));
  return {};
}

task<json::value> id_of_other(const command& c) {
  WEIR_AWAIT(auto connected, call(c.http, ipfs::list_swarm_peers_request{}));
  WEIR_CO_CHECK(c.http.node->ipfs->require_swarm());
  WEIR_CO_TRY(const auto id, c.http.node->ipfs->parse_peer_id(c.arguments[0]));
  const auto peer = std::ranges::find(connected.items, id, &ipfs::swarm_peer_view::id);
  if (peer == connected.items.end())
    co_return no_such("connected peer", c.arguments[0]);
  for (auto& address : peer->listen_addresses)
    address.append("/p2p/").append(id);
  WEIR_CO_TRY(const auto shown, c.encode_key(id, "peerid-base", "b58mh"));
  co_return json::object({{"ID", shown},
                          {"PublicKey", ""},
                          {"Addresses", json::array_of(peer->listen_addresses)},
                          {"AgentVersion", peer->agent},
                          {"Protocols", json::array_of(peer->protocols)}});
}

task<json::value> id(const command& c) {
  WEIR_AWAIT(const auto self, own_peer::load(c.http));
  if (!c.arguments.empty() && c.arguments[0] != self.id) {
    WEIR_AWAIT(auto other, id_of_other(c));
    co_return other;
  }
  WEIR_CO_TRY(const auto shown, c.encode_key(self.id, "peerid-base", "b58mh"));
  co_return json::object({{"ID", shown},
                          {"PublicKey", base64_encode(self.public_key)},
                          {"Addresses", json::array_of(self.addresses)},
                          {"AgentVersion", agent()},
                          {"Protocols", nullptr}});
}

struct disk_use {
  std::uint64_t used = 0, limit = 0;
};

disk_use disk_use_of(const services& node) {
  const auto figures = node.figures();
  const auto used = figures.block_bytes + figures.piece_bytes;
  return {used, used + figures.free_bytes};
}

task<json::value> repository_statistics(const command& c) {
  WEIR_CO_TRY(const bool size_only, c.flag("size-only", false, "s"));
  store_stat store;
  if (!size_only) {
    WEIR_AWAIT(store, call(c.http, store_stat_request{}));
  }
  const auto disk = disk_use_of(*c.http.node);
  co_return json::object({{"RepoSize", disk.used},
                          {"StorageMax", disk.limit},
                          {"NumObjects", store.loose_blocks + store.packed_blocks},
                          {"RepoPath", c.http.node->options.data},
                          {"Version", std::string{"fs-repo@"} + repo_version}});
}

/// The settings that have a counterpart in Kubo's configuration. None is a secret.
task<json::value> show_config(const command& c) {
  const auto& node = *c.http.node;
  WEIR_AWAIT(const auto self, own_peer::load(c.http));
  std::vector<std::string> bootstrap;
  for (const auto& peer : node.ipfs->bootstrap_peers)
    std::ranges::copy(peer.texts(), std::back_inserter(bootstrap));
  for (const auto& list : node.ipfs->bootstrap_lists)
    bootstrap.push_back(list.text());
  co_return json::object(
      {{"Identity", json::object({{"PeerID", self.id}})},
       {"Addresses", json::object({{"Swarm", json::array_of(self.listen_addresses())}})},
       {"Bootstrap", json::array_of(bootstrap)},
       {"Datastore", json::object({{"StorageMax", std::to_string(disk_use_of(node).limit) + "B"}})}});
}

} // namespace node_info

command_table node_commands() {
  return {
      {"id", run_task<node_info::id>, allow::reader, 0, 1},
      {"version", node_info::version, {access::role::user}},
      {"repo/version", node_info::repository_version, allow::reader},
      {"repo/stat", run_task<node_info::repository_statistics>, allow::admin},
      {"config/show", run_task<node_info::show_config>, allow::admin, 0, 0, body_use::arguments, true},
  };
}

} // namespace weir::api::kubo
