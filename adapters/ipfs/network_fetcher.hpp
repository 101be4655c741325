#pragma once
// Fetches DAGs and the blocks of reads over bitswap and from trustless HTTP gateways. Each gets a `retrieval_session`.
//
// A fetch first asks its origins. When they lack a block, or there are none, connected peers join in, and then the
// providers that routing finds and the operator's gateways.
#include "adapters/libp2p/bitswap/bitswap.hpp"
#include "messages/actors/block_session.hpp"
#include "messages/actors/dag_fetcher.hpp"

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

class retrieval_context;

class network_fetcher : public dag_fetcher, public block_session_source {
public:
  explicit network_fetcher(fetcher_options options);
  network_fetcher(const network_fetcher&) = delete;
  network_fetcher& operator=(const network_fetcher&) = delete;
  ~network_fetcher() override;

  void start(const dag_request& request, const std::stop_token& stop, const completion& done) override;
  result<dag_totals> fetch(const dag_request& request, const std::stop_token& stop) override;
  void offer_new_blocks() override;
  std::unique_ptr<block_session> open_session(bool by_operator) override;

  /// Once this returns, the previous finder is no longer called.
  void set_provider_finder(provider_finder finder);
  /// Ends all fetches with errc::shutting_down and waits for them. The host is not used afterwards.
  void stop();

private:
  std::shared_ptr<retrieval_context> context_;
};

} // namespace weir::ipfs
