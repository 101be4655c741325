#pragma once
// One fetch: it decides which peer is asked for which block. Internal, and for the loop thread only.
//
// Each block is requested from one peer at a time. A peer's window of outstanding wants grows while it answers
// quickly and shrinks when it is slow or lacks blocks, so faster peers get more of the work.
//
// A block that does not arrive starts a search (session_search.cpp), which sends WANT_HAVE to many peers at once: to
// the fetch's own sources, and when those lack the block, to all connected peers. A peer that has it becomes a source.
#include "adapters/libp2p/bitswap/client.hpp"
#include "adapters/libp2p/bitswap/dag_transfer.hpp"
#include "adapters/libp2p/bitswap/provider_queue.hpp"

#include <bitset>
#include <deque>
#include <unordered_map>

namespace weir::libp2p {

class fetch_session : public std::enable_shared_from_this<fetch_session> {
public:
  fetch_session(bitswap_client& client, fetch_id id, fetch_request request, handler<fetch_progress> done);

  void start();
  void add_peer(const peer_info& peer);
  void add_provider(const peer_info& provider, std::optional<address_scope> scope = {});
  /// Ends the fetch as soon as no worker uses its sink.
  void stop(const error& reason);
  /// Ends the fetch at once.
  void finish(const result<fetch_progress>& outcome);

  void add_wants(const std::vector<cid>& ids);
  void remove_want(const cid& id);
  bool wants(const cid& id) const { return wants_.contains(id); }
  /// Returns whether the fetch wanted the block. `data` points into `message`. Call `advance` afterwards.
  bool on_block(const peer_id& peer, const cid& id, const std::shared_ptr<const bytes>& message, bytes_view data);
  void on_dont_have(const peer_id& peer, const cid& id);
  void on_have(const peer_id& peer, const cid& id);
  void on_peer_connected(const peer_id& peer);
  void on_peer_lost(const peer_id& peer, bool banned);
  /// Sends the wants that peers have room for, and hands received blocks to a worker.
  void advance();

private:
  using peer_set = std::bitset<fetch_request::max_peers>;
  enum class link_state : std::uint8_t { down, dialing, up, banned };
  struct source {
    peer_info info;
    link_state state = link_state::down;
    milliseconds down_since{};
    std::size_t outstanding = 0, window = 16;
    bool suspect = false; ///< it let a want time out and has sent no block since
    std::vector<cid> cancels;
    std::optional<milliseconds> last_block{};
  };
  struct want {
    cid id;
    std::optional<std::size_t> assigned; ///< the peer that is expected to answer
    milliseconds since{};                ///< when it was assigned, or when the last peer declined
    peer_set asked, lacking;
    peer_set having{}; ///< the sources that answered HAVE
  };
  struct search {
    cid id;
    bool is_wide = false; ///< it includes the connected peers
    milliseconds since{}; ///< when it began, or became wide
    milliseconds repeat_at{};
    unsigned rounds = 0;
    std::set<peer_id> asked{}, unanswered{};
    std::size_t strangers_left = 0; ///< unfamiliar peers that this round may still ask
  };

  std::optional<std::size_t> index_of(const peer_id& peer) const;
  void dial(std::size_t index);
  /// Returns the place of a peer among the sources. A full list gives up a source that is down or has nothing to do.
  std::optional<std::size_t> place_of(const peer_id& peer);
  /// Takes all wants away from a source, and forgets its answers.
  void reset_source(std::size_t index);
  /// The peers that may be asked for a block, whether or not they have room.
  peer_set candidates(const want& wanted) const;
  void assign_wants();
  void unassign(want& wanted);
  void send_cancels();
  /// Cancels the want at the peers that were asked. `sender` is as in `end_search`.
  void end_want(const cid& id, const peer_id& sender);
  bool is_sink_behind() const;
  void note_dial_failure(const error& reason);
  void on_tick();

  /// How long the fetch waits for an answer before it asks further peers.
  milliseconds search_delay() const { return request_.limits.want_timeout / 5; }
  search* search_for(const cid& id);
  /// Starts or widens the search for a block, if the block needs that.
  void search_if_stuck(const want& wanted);
  void start_round(search& running);
  void ask(search& running, const peer_id& peer);
  /// Returns the source for a peer that has answered a search, and adds it if need be.
  std::optional<std::size_t> adopt(const peer_id& peer, const cid& id);
  /// `sender` needs no cancel. It is empty if the block has not arrived.
  void end_search(const cid& id, const peer_id& sender);
  /// Dials providers and calls `on_missing` while a wide search has no result.
  void find_more_peers();

  bitswap_client& client_;
  loop::uv_loop& loop_;
  fetch_id id_;
  fetch_request request_;
  handler<fetch_progress> done_;           ///< null once the fetch has ended
  std::shared_ptr<dag_transfer> transfer_; ///< null if the caller names the blocks
  std::vector<source> sources_;
  std::unordered_map<cid, want> wants_;
  std::deque<cid> unassigned_;
  std::int32_t priority_ = INT32_MAX;
  bool is_stopping_ = false;
  std::optional<error> dial_failure_;
  milliseconds last_progress_;
  std::vector<search> searches_; ///< oldest first
  provider_queue providers_{search_delay(), request_.limits.want_timeout};
  cid reported_; ///< to `on_missing`, and still missing
  milliseconds reported_at_{};
  loop::timer ticker_;
};

} // namespace weir::libp2p
