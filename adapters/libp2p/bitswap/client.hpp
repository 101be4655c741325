#pragma once
// The state that all fetches share: one want stream for each peer, and the hashing of received blocks.
// Internal, and for the loop thread only.
#include "adapters/libp2p/bitswap/bitswap.hpp"
#include "adapters/libp2p/bitswap/block_hasher.hpp"
#include "adapters/libp2p/bitswap/message.hpp"
#include "adapters/libp2p/core/worker_pool.hpp"

#include <map>
#include <set>
#include <unordered_set>

namespace weir::libp2p {

class fetch_session;

class bitswap_client : public std::enable_shared_from_this<bitswap_client> {
public:
  bitswap_client(host& owner, const bitswap_options& options, bitswap_stats& stats, worker_pool& workers)
      : host_{owner}, options_{options}, stats_{stats}, workers_{workers} {}

  fetch_id start(fetch_request request, handler<fetch_progress> done);
  std::shared_ptr<fetch_session> find(fetch_id id) const;
  /// Ends all fetches. The workers must have stopped.
  void close();

  /// `decoded` points into `message`.
  void on_message(const peer_id& peer, bytes message, bitswap_wire::message decoded);
  void on_disconnected(const peer_id& peer);
  /// Notes whether the peer is connected and speaks bitswap.
  void update_peer(const peer_id& peer);
  /// Calls `read` now, or once enough of the peer's blocks have been stored.
  void when_ready_to_read(const peer_id& peer, loop::task read);
  /// Disconnects a peer that broke the protocol. Running fetches do not ask it again.
  void drop_peer(const peer_id& peer);

private:
  friend class fetch_session;

  struct remote {
    stream_ptr out;
    bool opening = false;
    std::vector<bitswap_wire::want> unsent;
    /// Hashes of the CIDs that were requested lately, in two generations. Any other block is a wrong one.
    std::unordered_set<std::size_t> requested, requested_earlier;
    std::size_t wrong_blocks = 0;
    std::size_t awaited = 0;    ///< an estimate of the requested blocks that are still to come
    std::size_t held_bytes = 0; ///< of messages that are being hashed or stored
    std::vector<loop::task> paused;
  };

  void send(const peer_id& peer, std::vector<bitswap_wire::want> wants);
  void flush(const peer_id& peer);
  void cancel(const peer_id& peer, const std::vector<cid>& ids);
  /// How many wants one fetch may have outstanding at a peer.
  std::size_t wants_per_fetch() const;

  std::shared_ptr<const bytes> hold(const std::shared_ptr<remote>& from, bytes message, std::size_t blocks);
  void on_blocks(const peer_id& peer, const std::shared_ptr<const bytes>& message,
                 std::span<const bitswap_wire::block> blocks, std::span<const cid> ids);
  std::vector<std::shared_ptr<fetch_session>> all_sessions() const;

  host& host_;
  const bitswap_options& options_;
  bitswap_stats& stats_;
  worker_pool& workers_;
  block_hasher hasher_{host_.event_loop(), workers_};
  std::map<peer_id, std::shared_ptr<remote>> peers_;
  std::map<fetch_id, std::shared_ptr<fetch_session>> sessions_;
  std::set<peer_id> connected_; ///< the peers that speak bitswap
  std::set<peer_id> silent_;    ///< those of them that have ignored a search and sent nothing since
  std::size_t sessions_with_sources_ = 0;
  fetch_id last_id_ = 0;
  bool closed_ = false;
};

} // namespace weir::libp2p
