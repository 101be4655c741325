#pragma once
// Computes the CIDs of received blocks on workers. Internal, and for the loop thread only.
//
// A message usually has one large block, and SHA-256 is much faster on several at once. Messages therefore wait briefly
// for the next ones, until the lanes of the hash kernel are full.
#include "adapters/libp2p/bitswap/message.hpp"
#include "adapters/libp2p/core/worker_pool.hpp"

namespace weir::libp2p {

/// How many bytes a fetch requests ahead: 16 or 32 MiB, so that one batch arrives while another is hashed and stored.
std::size_t fetch_window_bytes();

class block_hasher {
public:
  /// Gets a CID for each block, on the loop thread. It owns the blocks' memory, and may be destroyed on a worker.
  using hashed_handler = std::function<void(std::span<const bitswap_wire::block>, std::span<const cid>)>;

  block_hasher(loop::uv_loop& loop, worker_pool& workers) : loop_{loop}, workers_{workers} {}

  /// Without `more_expected`, all queued blocks are hashed at once.
  void add(std::span<const bitswap_wire::block> blocks, bool more_expected, hashed_handler done);

private:
  struct batch {
    std::vector<bitswap_wire::block> blocks;
    std::vector<std::pair<std::size_t, hashed_handler>> messages; ///< each with its number of blocks
    std::size_t size = 0;
  };

  void submit();

  loop::uv_loop& loop_;
  worker_pool& workers_;
  batch open_;
  std::optional<loop::timer> timer_;
};

} // namespace weir::libp2p
