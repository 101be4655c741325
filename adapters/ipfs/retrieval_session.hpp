#pragma once
// Gets the blocks of one pin or read from peers and HTTP providers. Internal, and for the loop thread only.
//
// The *sources* are each HTTP provider, and all peers together, among which bitswap chooses. They race for the first
// block. Afterwards the *preferred* source, which has lately delivered most, gets every want. The others get a want
// that it lacks, all wants when it stalls, and a few late ones, so that a faster source can take over.
//
// retrieval_session.cpp has the wants and the peers, session_discovery.cpp finds sources, and session_http.cpp asks the
// HTTP providers.
#include "adapters/ipfs/http_download.hpp"
#include "adapters/libp2p/bitswap/dag_transfer.hpp"

#include <bitset>
#include <list>
#include <unordered_map>

namespace weir::ipfs {

class retrieval_session : public std::enable_shared_from_this<retrieval_session> {
public:
  /// Each want ends with one of the two events.
  struct consumer {
    std::function<void(libp2p::received_block)> on_block; ///< must not call the session
    std::function<void(const cid&, const error&)> on_failure;
    /// Optional. The session advances it, pauses while it is full, and offers it the blocks of CARs.
    std::shared_ptr<libp2p::dag_transfer> transfer{};
  };

  /// Uses the request's root, origins and rights, and `recursive`. Nothing is sent before the first want.
  retrieval_session(retrieval_context& context, const dag_request& request, consumer to);
  retrieval_session(const retrieval_session&) = delete;
  retrieval_session& operator=(const retrieval_session&) = delete;
  ~retrieval_session();

  /// Urgent blocks go before those that are already wanted.
  void want(const std::vector<cid>& ids, bool is_urgent = false);
  /// Takes the outcome of a step of the consumer's transfer.
  void on_step(const libp2p::dag_transfer::step& step);

private:
  using milliseconds = loop::milliseconds;
  /// A source is an index of `providers_`, or `all_peers`.
  static constexpr std::size_t max_providers = 128, all_peers = max_providers;
  using provider_set = std::bitset<max_providers>;

  struct provider {
    http_endpoint endpoint;
    bool is_named = false; ///< by the user or the operator, and not by routing
    bool has_delivered = false, has_failed = false, refuses_cars = false;
    std::size_t running = 0, window = 1;
    std::optional<std::size_t> max_window{}; ///< set once it has said that it is overloaded
    unsigned misses = 0, retries = 0;        ///< since its last block; a miss is a refusal or a lost race
    milliseconds paused_until{}, active_at{};
  };
  struct wanted_block {
    cid id;
    milliseconds since{}, race_start{};
    std::optional<milliseconds> looked_up_at{};
    bool is_at_peers = false, peers_lack = false;
    provider_set refused_block{}, refused_car{}, lacking{};
    std::map<std::size_t, std::shared_ptr<http_download>> downloads{}; ///< by provider
  };
  /// A CAR that has won the race for its root.
  struct car_stream {
    std::size_t source = 0;
    std::shared_ptr<http_download> download;
    milliseconds fast_at{}, useful_at{};
    std::uint64_t offered = 0, accepted = 0, accepted_when_fast = 0; ///< as `weight_of` counts
  };

  /// Counts blocks as well as bytes, because small blocks cost round trips.
  static std::uint64_t weight_of(std::size_t blocks, std::size_t size) { return blocks * (4 << 10) + size; }
  milliseconds now() const { return context_.event_loop().now(); }
  /// How long a want waits before further sources are asked.
  milliseconds race_delay() const { return std::max(limits_.want_timeout / 5, milliseconds{10}); }
  milliseconds silence() const { return now() - progress_at_; }
  bool is_late(const wanted_block& block) const { return now() - block.since >= race_delay(); }
  bool is_consumer_busy() const { return consumer_.transfer && consumer_.transfer->is_busy(); }
  bool is_consumer_full() const { return consumer_.transfer && consumer_.transfer->is_full(); }
  bool is_stalled() const;
  bool preferred_lacks(const wanted_block& block) const;
  /// Whether every source may be asked for the block.
  bool is_open_race(const wanted_block& block) const;

  wanted_block* find(const cid& id);
  /// Withdraws a want from all sources but the one that has delivered it.
  void remove(const cid& id, std::optional<std::size_t> winner);
  void deliver(libp2p::received_block block, std::size_t source);
  void credit(std::size_t source, std::uint64_t weight);
  void fail_want(const cid& id, error reason);
  /// Calls `advance` in a later turn.
  void schedule();
  void advance();
  void on_tick();
  void ask_peers();
  void start_bitswap();

  libp2p::address_scope scope_for(bool by_operator) const;
  /// Adds the gateways among the origins, and returns the peers.
  std::vector<libp2p::peer_info> add_origins(const std::vector<std::string>& origins, libp2p::address_scope scope,
                                             bool is_named);
  void add_provider(const http_endpoint& endpoint, bool is_named);
  void on_peers_lack(const cid& id);
  /// Adds the operator's gateways, and asks routing.
  void find_sources(wanted_block& block);
  void start_lookup(const cid& id, std::stop_source& stop);
  bool is_looking_up() const;
  void on_providers(const std::vector<std::string>& origins, bool is_local);
  void search_without_peers();

  provider_set usable_providers(bool with_dead) const;
  bool has_room(std::size_t source) const;
  void ask_providers();
  void start_download(wanted_block& block, std::size_t source);
  bool may_request_car(const cid& id, const provider& from) const;
  void on_download(std::size_t source, http_download& download, std::vector<libp2p::received_block> blocks);
  void on_download_failed(wanted_block& block, std::size_t source, const http_download& download);
  void narrow_slow_providers();
  /// Ends a stream that is of no more use. Returns whether one is running so well that no other source is needed.
  bool check_stream();

  retrieval_context& context_;
  const libp2p::fetch_limits& limits_;
  const cid root_;
  const bool is_recursive_, by_operator_, origins_only_;
  consumer consumer_;

  std::list<wanted_block> wants_; ///< in the order of need
  std::unordered_map<cid, std::list<wanted_block>::iterator> index_;
  std::optional<std::size_t> preferred_;
  std::map<std::size_t, std::uint64_t> scores_; ///< the weight that each source has delivered, halved periodically
  milliseconds progress_at_{}, halved_at_{}, usual_gap_{};
  bool is_scheduled_ = false;
  loop::timer ticker_; ///< runs while blocks are wanted

  std::vector<libp2p::peer_info> origin_peers_;
  std::set<libp2p::peer_id> local_peers_; ///< that a router on a private network has named
  std::optional<libp2p::fetch_id> bitswap_fetch_;
  std::size_t wants_at_peers_ = 0, peer_misses_ = 0;
  std::vector<provider> providers_;
  std::optional<car_stream> stream_;
  std::string dial_problem_, http_problem_; ///< the last ones, for the user

  std::stop_source block_lookup_{std::nostopstate}, root_lookup_{std::nostopstate};
  milliseconds next_root_lookup_{}, peer_found_at_{};
};

} // namespace weir::ipfs
