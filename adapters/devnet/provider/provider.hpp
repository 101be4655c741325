#pragma once
// A simulated storage provider. It knows the world through the wire only:
// mk12 over HTTP as Curio serves it (POST /market/mk12/store, GET …/status,
// GET …/ask, CBOR bodies), the client's piece host, and the chain's JSON-RPC.
// It gives pieces back at GET /piece/{cid}, with ranges. With the setting
// `boost` it takes deals over libp2p instead, as Boost does.
//
// HTTP is handled on the loop; everything else happens on a thread of its
// own, woken when the chain's head may have moved. What it promised is durable
// before it says so, and it goes on after a crash where it was.
#include "adapters/devnet/provider/acceptance.hpp"
#include "adapters/devnet/provider/chain_agent.hpp"
#include "adapters/devnet/provider/deal_book.hpp"
#include "adapters/devnet/provider/job_thread.hpp"
#include "adapters/devnet/provider/market_call.hpp"
#include "adapters/http/router.hpp"
#include "adapters/http/server.hpp"
#include "adapters/retrieval/download.hpp"

#include <atomic>

namespace weir::libp2p {
class host;
} // namespace weir::libp2p

namespace weir::devnet {

class provider;

struct provider_options {
  address id;
  std::string name;
  std::string country;          ///< two letters
  std::filesystem::path folder; ///< made when missing
  std::uint16_t port = 0;       ///< 0: the one of the last run if it is free, else any
  std::string rpc_url;
  std::string rpc_token;
  bytes peer_id;       ///< its own, when it belongs to no operator
  bool strict = false; ///< keeps no unsealed copy where the client asked for none
  /// All providers of the devnet by rising id; called from any thread.
  std::function<std::vector<provider*>()> all_providers;
  behaviour defaults;
  deal_rules rules;
  epoch_delta publish_wait = 1;      ///< epochs that a deal waits for others to share its message
  epoch_delta seal_epochs = 10;      ///< from publishing to activation
  std::function<void()> on_activity; ///< it waits for the chain now; from any thread
  bytes identity_seed;               ///< of its libp2p key
  /// Answers GET /ipfs/{cid}, on the loop.
  std::function<void(const provider&, const http::exchange_ptr&)> serve_blocks;
};

/// A peer id and multiaddresses, as text.
struct provider_addresses {
  std::string peer, http;
  std::string swarm; ///< empty unless it takes deals over libp2p
};

struct active_deal {
  filecoin::mk12::uuid id{};
  cid piece;
  bool verified = false, unsealed = false, announce = false;
};

/// What the clock has to know of a provider.
struct provider_activity {
  bool thinking = false; ///< a job runs
  bool working = false;  ///< a job runs, bytes come in, a commP is computed
  bool waiting = false;  ///< for the chain to move: deals on their way
  epoch due = no_epoch;  ///< the next epoch at which it has something to do
};

class provider {
public:
  /// `hasher` computes commPs, for all providers one after the other.
  provider(loop::uv_loop& loop, http::client& client, job_thread& hasher, filecoin::secret_key key,
           provider_options options);
  ~provider(); ///< stops

  status start();
  /// Answers end, what runs is left in a state that can be taken up.
  void stop();
  /// Call it after all providers have stopped.
  void close_libp2p();

  /// The head may have moved: looks at the chain and does what is to be done.
  /// Coalesced; from any thread.
  void wake();
  provider_activity activity() const;

  /// All or nothing, durable when it returns. From any thread.
  status set(const std::vector<std::pair<std::string, std::string>>& changes);
  behaviour now() const;

  /// Brings its endpoint, peer id and owner on chain up to date after an operator has changed. From any thread.
  void announce_again();
  /// The chain knows its address.
  bool announced() const { return address_known_; }
  const provider_options& options() const { return options_; }
  std::string base_url() const { return base_url_; }
  /// What `devnet providers` shows, counts by step.
  std::map<std::string, std::size_t> deal_counts() const;
  /// These four may be called from any thread.
  provider_addresses addresses() const;
  std::vector<active_deal> active_deals() const;
  bool serves(const cid& piece) const;
  std::filesystem::path piece_path(const cid& piece) const { return options_.folder / "pieces" / piece.text(); }

private:
  using uuid = filecoin::mk12::uuid;
  /// A message that no deal stands behind, on its way.
  struct errand {
    cid message;
    epoch sent = no_epoch;
  };

  /// The download of a provider with `boost-defaults`. A restart begins it again.
  struct boost_transfer {
    epoch deadline = no_epoch;
    bool has_size = false; ///< its HEAD request has succeeded
  };

  /// 0 if the file names none.
  static std::uint16_t remembered_port(const std::filesystem::path& file);
  std::filesystem::path swarm_port_file() const { return options_.folder / "swarm-port"; }

  // provider_boost.cpp
  status listen_libp2p();
  filecoin::mk12::status_response boost_status(const filecoin::mk12::status_request& request, const provider_deal& d);
  bool may_download_as_boost(provider_deal& d);
  void send_head(const provider_deal& d);
  void on_head(const uuid& id, const std::string& failure);

  // provider_http.cpp, on the loop
  void add_routes();
  void on_market(http::exchange_ptr x, std::size_t limit, market_request kind);
  void on_piece(const http::exchange_ptr& x);
  void send_piece(const http::exchange_ptr& x, const cid& piece);
  void drop_hung();
  bool misbehaves(const http::exchange_ptr& x);
  bool over_rate(const http::exchange_ptr& x);
  // from any thread
  /// The member of the cluster that a request with this body is meant for.
  provider& recipient(market_request kind, bytes_view body);
  void submit(market_request kind, const market_call_ptr& x, const bytes& body);
  // on the thread
  void answer(const market_call_ptr& x, bytes cbor);
  void store(const market_call_ptr& x, bytes_view body);
  std::string try_store(const filecoin::mk12::deal_params& p, bool boost);
  void tell_status(const market_call_ptr& x, bytes_view body);
  void tell_ask(const market_call_ptr& x, bytes_view body);

  // provider_operator.cpp, from any thread
  /// The providers of its operator by rising id, itself included.
  std::vector<provider*> cluster();
  /// The first such member of the cluster, or this provider.
  provider& member_where(const std::function<bool(const provider&)>& wanted);
  bool has_deal(const uuid& id) const;

  // provider_deals.cpp, provider_bytes.cpp, provider_chain.cpp, on the thread
  void work();
  void look_at(provider_deal& d);
  void want_bytes(provider_deal& d);
  void start_download(const provider_deal& d);
  void downloaded(const uuid& id, status s);
  void check_commp(const provider_deal& d);
  void checked(const uuid& id, status s);
  void publish_batch();
  void complete_batches();
  bool under_way(errand& e);
  void run_errand(errand& e, filecoin::message m);
  bool have_collateral(const token_amount& needed);
  void look_for_publishing(provider_deal& d);
  void seal(provider_deal& d);
  void look_for_activation(provider_deal& d);
  void look_at_active(provider_deal& d);
  void settle();
  void terminate_all();
  void announce_address();
  void resend(provider_deal& d, deal_step when_lost);
  void move(provider_deal& d, deal_step to, std::string problem = {});
  void drop_piece(const cid& piece);
  std::uint64_t next_sector() const;
  std::string abandoned_mark(const cid& piece) const { return piece_path(piece).string() + ".abandoned"; }
  void update_activity();
  void count_repeated();

  loop::uv_loop& loop_;
  http::client& client_;
  job_thread& hasher_;
  filecoin::secret_key key_;
  provider_options options_;
  chain_agent chain_;
  deal_book book_;
  epoch head_{0};
  errand escrow_, address_;
  std::atomic<bool> address_known_{false};
  std::set<uuid> in_hasher_;
  std::map<uuid, int> download_failures_;
  std::map<uuid, boost_transfer> transfers_;
  std::size_t next_check_ = 0;

  // on the loop
  std::map<uuid, std::shared_ptr<retrieval::download>> downloads_;
  std::map<uuid, std::unique_ptr<loop::timer>> retries_;
  std::map<uuid, http::call_ptr> heads_;
  std::vector<http::exchange_ptr> hung_;
  std::map<std::string, std::pair<std::int64_t, int>> rate_;
  http::router routes_;
  std::unique_ptr<http::server> server_;
  std::string base_url_;

  std::atomic<bool> woken_{false};
  std::atomic<int> downloading_{0}, hashing_{0};
  mutable std::mutex mutex_; ///< of what follows
  behaviour behaviour_;
  provider_activity activity_{.waiting = true};
  std::map<std::string, std::size_t> counts_;
  std::set<uuid> deal_ids_;
  std::set<cid> unsealed_;   ///< pieces of which a live deal asks for an unsealed copy
  std::size_t repeated_ = 0; ///< proposals that were sent again although they had been taken
  std::vector<active_deal> active_;
  std::string swarm_address_, websocket_address_, swarm_peer_;
  std::unique_ptr<libp2p::host> swarm_; ///< started when `boost` is first on
  job_thread thread_;
};

} // namespace weir::devnet
