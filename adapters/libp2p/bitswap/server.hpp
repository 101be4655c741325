#pragma once
// Answers wantlists. Internal, and for the loop thread only.
//
// Each peer has at most one read job of about 1 MiB in the workers' FIFO queue, and gets its next one only when it has
// taken most of the previous answers. Peers are therefore served in turn, and a stalled peer delays no other.
// Wants for blocks that are missing or refused are remembered until the peer cancels them, and `recheck` retries them.
#include "adapters/libp2p/bitswap/bitswap.hpp"
#include "adapters/libp2p/bitswap/message.hpp"
#include "adapters/libp2p/core/worker_pool.hpp"

#include <map>
#include <unordered_map>

namespace weir::libp2p {

class bitswap_server {
public:
  bitswap_server(host& owner, const bitswap_options& options, bitswap_stats& stats, worker_pool& workers)
      : host_{owner}, options_{options}, stats_{stats}, workers_{workers} {}

  void on_wants(const peer_id& peer, const bitswap_wire::message& message);
  void recheck();
  void recheck(const peer_id& peer);
  void on_disconnected(const peer_id& peer) { peers_.erase(peer); }

private:
  /// Highest priority first, then in order of arrival.
  using position = std::pair<std::int64_t, std::uint64_t>;
  using batch = std::vector<std::pair<position, bitswap_wire::want>>;
  struct ledger {
    std::map<position, bitswap_wire::want> queue;
    std::unordered_map<cid, position> index;
    std::map<position, bitswap_wire::want> unanswered; ///< also in `index`
    bool recheck_due = false;
    stream_ptr out;
    bool busy = false; ///< opening the stream, reading blocks, or waiting for the peer to take them
  };
  struct answer {
    /// Takes the buffer of a large block, and copies a small one.
    void add_block(bitswap_wire::version version, const cid& id, bytes& block);
    void write_to(stream& out);

    std::vector<bytes> parts; ///< of the message, before `tail`
    bytes tail;
    std::vector<position> served, missing, awaited; ///< the last are missing, but may soon arrive
    std::uint64_t blocks = 0, block_bytes = 0;
  };

  static answer read_blocks(const bitswap_options& options, const peer_id& peer, bitswap_wire::version version,
                            const batch& wants);
  static void remove(ledger& wants, const cid& id);
  void serve(const peer_id& peer);
  void send(const peer_id& peer, ledger& wants, answer& ready);
  /// Wraps `step` in a callback that does nothing if the server or this ledger has gone.
  template <class Step>
  auto resume(const peer_id& peer, Step step);

  host& host_;
  const bitswap_options& options_;
  bitswap_stats& stats_;
  worker_pool& workers_;
  std::map<peer_id, std::shared_ptr<ledger>> peers_;
  std::uint64_t arrivals_ = 0;
};

} // namespace weir::libp2p
