// The commands that describe the node: id, version, config show, repo stat and repo version.
#include "messages/types/base64.hpp"
#include "node/api/kubo/command.hpp"
#include "node/operations/ipfs/ipfs_services.hpp"
#include "node/operations/ipfs/own_peer.hpp"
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

status id_of_other(const command& c) {
  const auto& ipfs = *c.http.node->ipfs;
  WEIR_CHECK(authorize(c.http.who, allow::admin));
  WEIR_CHECK(ipfs.require_swarm());
  WEIR_TRY(const auto id, libp2p::peer_id::parse(c.arguments[0]));
  const auto peer = ipfs.host->status_of(id);
  if (!peer)
    return no_such("connected peer", c.arguments[0]);
  c.finish(json::object({{"ID", id.text()},
                         {"PublicKey", ""},
                         {"Addresses", json::array_of(peer->info.texts())},
                         {"AgentVersion", peer->agent},
                         {"Protocols", json::array_of(peer->protocols)}}));
  return {};
}

status id(const command& c) {
  WEIR_TRY(const auto self, own_peer::of(*c.http.node));
  if (!c.arguments.empty() && c.arguments[0] != self.id)
    return id_of_other(c);
  c.finish(json::object({{"ID", self.id},
                         {"PublicKey", base64_encode(self.public_key)},
                         {"Addresses", json::array_of(self.addresses)},
                         {"AgentVersion", agent()},
                         {"Protocols", nullptr}}));
  return {};
}

struct disk_use {
  std::uint64_t used = 0, limit = 0;
};

disk_use disk_use_of(const services& node) {
  const auto figures = node.figures();
  const auto used = figures.block_bytes + figures.piece_bytes;
  return {used, used + figures.free_bytes};
}

status repository_statistics(const command& c) {
  WEIR_TRY(const bool size_only, c.flag("size-only", false, "s"));
  auto respond = [c](const json::value& store) {
    const auto disk = disk_use_of(*c.http.node);
    const auto blocks = store["loose"]["blocks"].u64().value_or(0) + store["packed"]["blocks"].u64().value_or(0);
    c.finish(json::object({{"RepoSize", disk.used},
                           {"StorageMax", disk.limit},
                           {"NumObjects", blocks},
                           {"RepoPath", c.http.node->options.data},
                           {"Version", std::string{"fs-repo@"} + repo_version}}));
    return status{};
  };
  return size_only ? respond({}) : c.invoke("store.stat", json::object(), respond);
}

/// The settings that have a counterpart in Kubo's configuration. None is a secret.
status show_config(const command& c) {
  const auto& node = *c.http.node;
  WEIR_TRY(const auto self, own_peer::of(node));
  std::vector<std::string> bootstrap;
  for (const auto& peer : node.ipfs->bootstrap_peers)
    std::ranges::copy(peer.texts(), std::back_inserter(bootstrap));
  c.finish(
      json::object({{"Identity", json::object({{"PeerID", self.id}})},
                    {"Addresses", json::object({{"Swarm", json::array_of(self.listen_addresses())}})},
                    {"Bootstrap", json::array_of(bootstrap)},
                    {"Datastore", json::object({{"StorageMax", std::to_string(disk_use_of(node).limit) + "B"}})}}));
  return {};
}

} // namespace node_info

command_table node_commands() {
  return {
      {"id", node_info::id, allow::reader, 0, 1},
      {"version", node_info::version, {access::role::user}},
      {"repo/version", node_info::repository_version, allow::reader},
      {"repo/stat", node_info::repository_statistics, allow::admin},
      {"config/show", node_info::show_config, allow::admin, 0, 0, body_use::arguments, true},
  };
}

} // namespace weir::api::kubo
