#pragma once
// A simulated warm provider: Curio's PDP API on its own port. What it knows about data sets and transactions, it reads
// from the chain. Its proofs are made by the chain itself: see `contracts::run_providers`. Loop thread only.
#include "adapters/devnet/chain/chain_node.hpp"
#include "adapters/devnet/warm/offence_throttle.hpp"
#include "adapters/devnet/warm/piece_shelf.hpp"
#include "adapters/http/client.hpp"
#include "adapters/http/router.hpp"
#include "adapters/http/server.hpp"
#include "adapters/json/value.hpp"
#include "storage/filecoin/keys.hpp"

namespace weir::devnet {

/// A handler throws this to answer with an error in plain text.
struct pdp_refusal {
  int status = 400;
  std::string text;
};

class warm_provider {
public:
  /// The switches that are not on chain, by name. docs/reference/devnet.md describes them.
  using switches = std::map<std::string, bool, std::less<>>;

  warm_provider(loop::uv_loop& loop, chain_node& node, std::uint64_t id, filecoin::secret_key key,
                std::filesystem::path folder);

  /// In bytes, since the devnet started.
  struct traffic_counts {
    std::uint64_t received = 0; ///< the bodies of its clients' requests
    std::uint64_t served = 0;   ///< of pieces, except to providers that pull them
    std::uint64_t pulled = 0;   ///< from other providers
  };
  using url_filter = std::function<bool(std::string_view)>;

  /// `serve_blocks` answers GET /ipfs/{cid}. Pulls connect only to the URLs that pass `is_provider_url`.
  status start(http::handler serve_blocks, url_filter is_provider_url);
  /// From any thread but the loop's.
  void stop();

  std::uint64_t id() const { return id_; }
  const std::string& url() const { return url_; }
  const switches& settings() const { return switches_; }
  bool is(std::string_view name) const { return switches_.find(name)->second; }
  status set(switches changed);
  const piece_shelf& shelf() const { return shelf_; }
  std::uint64_t uploads() const { return uploads_done_; }
  const traffic_counts& traffic() const { return traffic_; }
  std::uint64_t offences() const { return throttle_.total(); }
  std::uint64_t blocked_requests() const { return blocked_requests_; }
  /// Blocks the client, as after too many offences.
  void block(std::int64_t seconds) { throttle_.block_until(throttle_time() + seconds); }
  /// An upload or a pull is under way, or ended a moment ago and its piece has not been added yet.
  bool expects_addition() const;

  /// Signs and sends a contract call, and returns the transaction's hash. errc::chain_error if it would revert.
  result<uint256> send(const eth_address& to, bytes_view call_data);
  /// Deletes the pieces that nothing keeps any more. While the clock runs it keeps uploads of the last 30 real seconds,
  /// because two hours can pass while the client prepares its next request.
  void on_chain_changed(bool clock_runs);
  /// The version 1 CIDs of the pieces in its sets.
  std::set<cid> pieces_on_chain(bool only_indexed) const;

private:
  struct upload {
    cid declared; ///< version 2; empty for a streaming upload
    std::shared_ptr<incoming_piece> received{};
    std::optional<commitment> finished{};
    loop::milliseconds touched{0};
  };
  struct transaction_report {
    const char* status = "pending";
    std::optional<bool> ok{};
    bool creates = false;
    std::uint64_t set = 0, first_piece = 0, pieces = 0;
  };
  struct pull_item {
    cid piece; ///< version 2
    std::string source;
    loop::milliseconds created{0};
    eth_address payer{};
    std::string state = "pending"; ///< as the API names it
    unsigned attempts = 0;

    bool is_open() const { return state != "complete" && state != "failed"; }
  };
  using pull = std::vector<std::shared_ptr<pull_item>>;
  using json_handler = http::response (warm_provider::*)(const http::request&, const json::value& body);

  const contracts::contract_state& state() const { return *node_.chain().state().evm; }
  epoch head() const { return node_.chain().head()->height(); }
  /// Seconds that pass with the loop's clock and with the chain's, which can be much faster.
  std::int64_t throttle_time() const;

  // warm_provider.cpp
  status load_switches();
  void admit(const http::exchange_ptr& x, const http::handler& next);
  void route(std::string_view verb, std::string_view pattern, json_handler handler);
  http::response blocked_answer();
  void require_willing() const;
  /// Sends the call, or holds it back while `paused`. Returns the hash as text.
  std::string submit(const eth_address& to, const bytes& call_data);
  void release_held();

  // pdp_pieces.cpp
  void add_piece_routes();
  http::response open_upload(const cid& declared, const std::string& path);
  http::response announce_piece(const http::request& request, const json::value& body);
  http::response begin_stream(const http::request& request, const json::value& body);
  void receive_piece(const http::exchange_ptr& x);
  http::response finish_receiving(const std::string& name, const status& read);
  http::response finish_stream(const http::request& request, const json::value& body);
  void shelve(const std::string& name, const cid& expected);
  http::response find_piece(const http::request& request, const json::value& body);
  http::response indexing_status(const http::request& request, const json::value& body);
  http::response ping(const http::request& request, const json::value& body);
  void serve_piece(const http::exchange_ptr& x);

  // pdp_pulls.cpp
  http::response pull_pieces(const http::request& request, const json::value& body);
  void validate_pull(const json::value& body, std::uint64_t set) const;
  /// Tries the addition that the permission is for, as `eth_call` does.
  pull authorize_pull(const json::value& body, std::uint64_t set) const;
  std::size_t pieces_over_pull_limit(const pull& added) const;
  void advance_pull(const std::shared_ptr<pull_item>& item);

  // pdp_data_sets.cpp
  void add_data_set_routes();
  /// Whether the provider has seen what the chain did in that epoch.
  bool has_noticed(std::uint64_t at) const;
  /// Null if the set is another provider's, does not exist, or is so new that the provider has not noticed it.
  const contracts::data_set* find_set(std::uint64_t id) const;
  const contracts::data_set& require_set(std::uint64_t id) const;
  std::string submit_addition(std::uint64_t set, const eth_address& listener, const json::value& body);
  transaction_report report_on(std::string_view hash) const;
  http::response create_set(const http::request& request, const json::value& body);
  http::response create_and_add(const http::request& request, const json::value& body);
  http::response add_pieces(const http::request& request, const json::value& body);
  http::response creation_status(const http::request& request, const json::value& body);
  http::response addition_status(const http::request& request, const json::value& body);
  http::response show_set(const http::request& request, const json::value& body);
  http::response remove_pieces(const http::request& request, const json::value& body);
  http::response terminate_set(const http::request& request, const json::value& body);
  http::response termination_status(const http::request& request, const json::value& body);

  loop::uv_loop& loop_;
  chain_node& node_;
  std::uint64_t id_;
  filecoin::secret_key key_;
  std::filesystem::path folder_;
  piece_shelf shelf_;
  switches switches_{{"serve", true},     {"corrupt-retrieval", false}, {"offline", false},    {"hang", false},
                     {"refuse", false},   {"lose-answer", false},       {"paused", false},     {"parking", false},
                     {"lagging", false},  {"no-pulls", false},          {"fail-pulls", false}, {"stall-pulls", false},
                     {"unlisted", false}, {"refuse-additions", false}};
  offence_throttle throttle_;
  std::map<std::string, upload, std::less<>> uploads_;
  std::uint64_t uploads_done_ = 0, blocked_requests_ = 0;
  std::optional<loop::milliseconds> head_noticed_at_ = loop::milliseconds{0}; ///< none: with the next epoch
  std::map<cid, loop::milliseconds> not_added_;                               ///< recent uploads
  std::map<std::uint64_t, std::string> terminations_;                         ///< transaction hashes, by set
  contracts::shared_state swept_;     ///< the state that the shelf was last compared with
  std::map<std::string, pull> pulls_; ///< by their idempotency keys
  std::set<cid> downloading_;
  url_filter is_provider_url_;
  std::unique_ptr<http::client> pull_client_;
  traffic_counts traffic_;
  std::vector<http::exchange_ptr> hung_;
  http::router routes_;
  std::unique_ptr<http::server> server_;
  std::string url_;
};

/// Throws a `pdp_refusal` unless the text is a piece CID of version 2.
cid require_piece_cid_v2(std::string_view text);
/// These two throw a `pdp_refusal` if the member of the request is invalid.
bytes extra_data_of(const json::value& body);
eth_address record_keeper_of(const json::value& body);
/// The verifier's `addPieces`. With `set` 0 it creates a set that reports to `listener`.
bytes addition_call(std::uint64_t set, const eth_address& listener, const std::vector<cid>& pieces,
                    const bytes& extra_data);
http::response created_at(const std::string& location);

inline constexpr const char* pull_user_agent = "curio";

} // namespace weir::devnet
