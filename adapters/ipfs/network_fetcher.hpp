#pragma once
// Fetches DAGs over bitswap and from trustless HTTP gateways.
//
// A fetch first asks its origins. When they lack a block, or there are none, it asks all connected peers, and
// then the providers that routing finds and the operator's gateways.
#include "adapters/libp2p/bitswap/bitswap.hpp"
#include "messages/actors/block_session.hpp"
#include "messages/actors/dag_fetcher.hpp"

#include <atomic>
#include <condition_variable>
#include <mutex>

namespace weir::ipfs {

/// A place to fetch from: a peer, or else a gateway.
struct origin {
  std::optional<libp2p::peer_info> peer;
  std::string gateway; ///< the base URL

  /// Accepts an http or https URL, a multiaddr with /http or /https, and one that ends in /p2p/ID.
  static result<origin> parse(const std::string& text);
  /// False for a peer whose address has a transport that Weir lacks.
  bool is_dialable() const;
};

/// Looks up who has a block. It must not block. It calls `found` on any thread with origins as `origin::parse` reads
/// them, and at the end with none. `is_local` says that their source is on a private network itself, and so may name
/// private addresses. `stop` ends the lookup early.
using provider_finder = std::function<void(const cid& block, std::stop_token stop,
                                           std::function<void(std::vector<std::string>, bool is_local)> found)>;

struct fetcher_options {
  libp2p::host* host = nullptr; ///< both are null in a node without a swarm
  libp2p::bitswap* bitswap = nullptr;
  std::vector<std::string> gateways; ///< the operator's
  bool private_origins = false;      ///< users may name private addresses
  libp2p::fetch_limits limits;
  std::filesystem::path scratch_folder;
  /// Peers that give this node private blocks. Only the operator's fetches ask them.
  std::function<bool(const libp2p::peer_id&)> is_cluster_member;
};

class network_fetcher : public dag_fetcher, public block_session_source {
public:
  explicit network_fetcher(fetcher_options options) : options_{std::move(options)} {}

  result<dag_totals> fetch(const dag_request& request, const std::stop_token& stop) override;
  void offer_new_blocks() override;
  std::unique_ptr<block_session> open_session(bool by_operator) override;

  /// Once this returns, the previous finder is no longer called.
  void set_provider_finder(provider_finder finder);
  /// Ends all fetches with errc::shutting_down and waits for them. The host is not used afterwards.
  void stop();

private:
  class attempt;
  class read_session;
  /// The peers or the gateway that last sent blocks.
  struct known_sources {
    std::vector<libp2p::peer_info> peers;
    std::string gateway;
    libp2p::address_scope gateway_scope = libp2p::address_scope::public_only;
  };
  /// What all sessions use for reading ahead.
  struct prefetch_usage {
    std::atomic<std::size_t> fetches{0}, bytes{0};
  };

  /// Asks `sources` before all others, and updates them.
  result<dag_totals> fetch_from(known_sources& sources, const dag_request& request, const std::stop_token& stop);
  libp2p::address_scope scope_for(bool by_operator) const;

  const fetcher_options options_;
  std::stop_source stopping_;
  std::mutex mutex_;
  std::condition_variable idle_;
  std::size_t running_ = 0;
  provider_finder finder_;
  const std::shared_ptr<prefetch_usage> prefetching_ = std::make_shared<prefetch_usage>();
};

} // namespace weir::ipfs
