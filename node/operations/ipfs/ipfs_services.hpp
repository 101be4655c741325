#pragma once
// The IPFS side of a node: its libp2p host with bitswap and peering, and the fetcher. Any thread may use it.
// Every node has one. Without --swarm the members that need the network are null.
#include "actors/ipfs/public_blocks.hpp"
#include "adapters/ipfs/network_fetcher.hpp"
#include "adapters/libp2p/bitswap/bitswap.hpp"
#include "adapters/libp2p/host/peering.hpp"
#include "node/operations/core/context.hpp"

#include <filesystem>
#include <mutex>
#include <set>

namespace weir {
class block_store;
}

namespace weir::api {

struct ipfs_services {
  /// `data` is the data folder. Errors: the identity file is damaged, or an address cannot be bound.
  static result<std::shared_ptr<ipfs_services>> start(const node_options& options, const std::filesystem::path& data,
                                                      std::shared_ptr<records::record_store> records,
                                                      std::shared_ptr<block_store> blocks);
  ipfs_services() = default;
  ipfs_services(const ipfs_services&) = delete;
  ipfs_services& operator=(const ipfs_services&) = delete;
  ~ipfs_services() { stop(); }

  /// Ends all fetches and closes the host. Stop other users of the host first.
  void stop();

  /// The node's peer id, also without a swarm. The first call creates the identity file.
  result<libp2p::peer_id> id() const;
  /// errc::precondition, which names --swarm, when there is no host.
  status require_swarm() const;
  /// Whether anyone may read the DAG below this block: it is below a public root, or the node has --share all.
  bool is_public(const cid& block) const { return share_all || published->contains_dag(block); }
  /// Replaces the set of cluster members. They get every block, and users' fetches never ask them.
  void set_cluster_members(std::set<libp2p::peer_id> members);
  bool is_cluster_member(const libp2p::peer_id& peer) const;
  /// Whether the peer gets private blocks: --allow-peers, or a cluster member.
  bool is_allowed(const libp2p::peer_id& peer) const;

  // The peering list and whether it runs are stored, and are in force again after a restart.
  status add_peering(const libp2p::peer_info& peer);
  status remove_peering(const libp2p::peer_id& peer);
  status set_peering_running(bool running);
  result<bool> is_peering_running() const;

  std::filesystem::path identity_file; ///< for identity::load_or_create; it exists once there has been a host
  std::vector<libp2p::peer_info> bootstrap_peers;
  bool public_network = false; ///< --bootstrap has `public`
  bool share_all = false;
  std::shared_ptr<block_store> blocks;
  std::unique_ptr<public_blocks> published;
  std::shared_ptr<ipfs::network_fetcher> fetcher;
  std::unique_ptr<libp2p::host> host;
  std::unique_ptr<libp2p::bitswap> bitswap;
  std::unique_ptr<libp2p::peering> peering;

private:
  status start_host(const node_options& options);
  status restore_peering();
  bool may_serve(const libp2p::peer_id& peer, const cid& block) const;

  std::shared_ptr<records::record_store> records_;
  std::set<libp2p::peer_id> allowed_;
  mutable std::mutex identity_mutex_;
  mutable std::mutex members_mutex_;
  std::set<libp2p::peer_id> members_;
  std::mutex peering_mutex_; ///< keeps the stored list and the running one in step
};

/// Returns a function that any thread may call once. `done` then runs on the thread of the operation; if the
/// function is not called within `timeout`, `done` gets errc::timeout. Use it as the handler of a libp2p call.
std::function<void(const status&)> reply_from_any_thread(const context& c, const reply<nothing>& done,
                                                         std::chrono::milliseconds timeout);

} // namespace weir::api
