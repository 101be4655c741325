#pragma once
// Fetches DAGs over bitswap and from trustless HTTP gateways.
//
// A fetch first asks its origins. When they lack a block, or there are none, it also asks connected peers, the
// providers that routing finds, and the operator's gateways.
#include "adapters/libp2p/bitswap/bitswap.hpp"
#include "adapters/libp2p/host/peering.hpp"
#include "messages/actors/dag_fetcher.hpp"

#include <condition_variable>
#include <mutex>

namespace weir::ipfs {

/// A place to fetch from: a peer, or else a gateway.
struct origin {
  std::optional<libp2p::peer_info> peer;
  std::string gateway; ///< the base URL

  /// Accepts an http or https URL, a multiaddr with /http or /https, and one that ends in /p2p/ID.
  static result<origin> parse(const std::string& text);
};

/// Looks up who has a block. It must not block. It calls `found` once or several times and on any thread, with
/// origins as `origin::parse` reads them, or with none.
using provider_finder = std::function<void(const cid& block, std::function<void(std::vector<std::string>)> found)>;

struct fetcher_options {
  libp2p::host* host = nullptr; ///< all three are null in a node without a swarm
  libp2p::bitswap* bitswap = nullptr;
  libp2p::peering* peering = nullptr;
  std::vector<std::string> gateways; ///< the operator's
  bool private_origins = false;      ///< users may name private addresses
  libp2p::fetch_limits limits;
  std::filesystem::path scratch_folder;
  /// Peers that give this node private blocks. Only the operator's fetches ask them.
  std::function<bool(const libp2p::peer_id&)> is_cluster_member;
};

class network_fetcher : public dag_fetcher {
public:
  explicit network_fetcher(fetcher_options options) : options_{std::move(options)} {}

  result<dag_totals> fetch(const dag_request& request, const std::stop_token& stop) override;
  void offer_new_blocks() override;

  /// Once this returns, the previous finder is no longer called.
  void set_provider_finder(provider_finder finder);
  /// Ends all fetches with errc::shutting_down and waits for them. The host is not used afterwards.
  void stop();

private:
  class attempt;

  const fetcher_options options_;
  std::stop_source stopping_;
  std::mutex mutex_;
  std::condition_variable idle_;
  std::size_t running_ = 0;
  provider_finder finder_;
};

} // namespace weir::ipfs
