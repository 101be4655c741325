#pragma once
// The IPFS side of a node: its libp2p host with bitswap and peering, and the fetcher. Any thread may use it.
// The `swarm` service decides about connections and peering, and sees it as a `swarm_host`.
// Every node has one. Without --swarm the members that need the network are null.
#include "actors/ipfs/public_blocks.hpp"
#include "actors/ipfs/swarm/swarm_host.hpp"
#include "adapters/ipfs/network_fetcher.hpp"
#include "adapters/ipfs/watched_denylist.hpp"
#include "adapters/libp2p/bitswap/bitswap.hpp"
#include "adapters/libp2p/host/bootstrapper.hpp"
#include "adapters/libp2p/host/peering.hpp"
#include "adapters/libp2p/host/relay_reservations.hpp"
#include "node/operations/ipfs/own_peer.hpp"
#include "node/operations/ipfs/reachability_services.hpp"

#include <atomic>
#include <filesystem>
#include <mutex>
#include <set>

namespace weir {
class block_store;
}

namespace weir::ipfs {
class peer_retrievals;
}

namespace weir::api {

struct ipfs_services final : ipfs::swarm_host {
  /// `data` is the data folder. Errors: the identity file is damaged, or an address cannot be bound.
  static result<std::shared_ptr<ipfs_services>> start(const node_options& options, const std::filesystem::path& data,
                                                      std::shared_ptr<records::record_store> records,
                                                      std::shared_ptr<block_store> blocks);
  ipfs_services() = default;
  ipfs_services(const ipfs_services&) = delete;
  ipfs_services& operator=(const ipfs_services&) = delete;
  ~ipfs_services() override { stop(); }

  /// Ends all fetches and closes the host. Stop other users of the host first.
  void stop();

  /// Without a host, the first call reads or creates the identity file. `known_self` is null until then.
  result<own_peer> load_self() const;
  std::shared_ptr<const own_peer> known_self() const { return self_.load(); }
  /// Whether anyone may have the bytes of this block, apart from the denylist.
  bool is_public_block(const cid& block) const;
  /// Replaces the set of cluster members. They get every block, and users' fetches never ask them.
  void set_cluster_members(std::set<libp2p::peer_id> members);
  bool is_cluster_member(const libp2p::peer_id& peer) const;
  /// Whether the peer gets private blocks: --allow-peers, or a cluster member.
  bool is_allowed(const libp2p::peer_id& peer) const;

  status require_swarm() const override;
  status check_origin(const std::string& text, bool by_operator) const override;
  result<ipfs::peer_address> parse_peer(const std::string& text) const override;
  result<std::string> parse_peer_id(const std::string& text) const override;
  void on_next_peer_event(std::function<void()> listener) override;
  ipfs::swarm_sample sample() override;
  void connect(const ipfs::peer_address& peer, std::function<void(const status&)> done) override;
  void list_peers(const std::string& dnsaddr,
                  std::function<void(result<std::vector<ipfs::peer_address>>)> done) override;
  bool disconnect(const std::string& id) override;
  std::vector<ipfs::peering_entry> peering_entries() override;
  void start_peering(const ipfs::peer_address& peer) override;
  void stop_peering(const std::string& id) override;
  void set_peering_running(bool running) override { peering->set_running(running); }

  std::filesystem::path identity_file; ///< for identity::load_or_create; it exists once there has been a host
  std::vector<libp2p::peer_info> bootstrap_peers;
  std::vector<libp2p::multiaddr> bootstrap_lists; ///< the entries of --bootstrap that are /dnsaddr/HOST alone
  bool public_network = false;                    ///< --bootstrap has `public`
  bool share_all = false;
  std::shared_ptr<block_store> blocks;
  std::unique_ptr<public_blocks> published;
  ipfs::watched_denylist denied;
  /// Bitswap's counters when Kubo's `stats/bw` was last asked. HTTP thread only.
  struct {
    std::chrono::steady_clock::time_point time = std::chrono::steady_clock::now();
    std::uint64_t received = 0, sent = 0;
  } last_traffic;
  std::shared_ptr<ipfs::peer_retrievals> retrievals; ///< null without a host or with --auto-retrieve-rate 0
  std::shared_ptr<ipfs::network_fetcher> fetcher;
  /// For --gateway-fetch, and otherwise null. It asks no peer that gets private blocks, because such a peer may give
  /// this node its own.
  std::shared_ptr<ipfs::network_fetcher> gateway_fetcher;
  std::unique_ptr<libp2p::host> host;
  std::unique_ptr<libp2p::bitswap> bitswap;
  std::unique_ptr<libp2p::peering> peering;

private:
  status start_host(const node_options& options);
  bool may_serve(const libp2p::peer_id& peer, const cid& block) const;
  void set_up_retrievals(const node_options& options, libp2p::bitswap_options& serving);

  std::shared_ptr<records::record_store> records_;
  std::unique_ptr<block_source> served_blocks_; ///< the store and the retrieved blocks; null without `retrievals`
  std::set<libp2p::peer_id> allowed_;
  std::unique_ptr<libp2p::bootstrapper> bootstrapper_; ///< null without bootstrap peers
  std::unique_ptr<libp2p::relay_reservations> reservations_;
  std::unique_ptr<reachability_services> reachability_;
  bool private_origins_ = false;
  mutable std::mutex identity_mutex_; ///< keeps two threads from creating the identity file
  mutable std::atomic<std::shared_ptr<const own_peer>> self_;
  std::atomic<std::shared_ptr<const std::set<libp2p::peer_id>>> members_;
  std::atomic<std::shared_ptr<std::function<void()>>> peer_listener_;
};

} // namespace weir::api
