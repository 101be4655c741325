#pragma once
// The public blocks that peers want and the store lacks. The bitswap server adds them, the `auto_retrieve` service
// retrieves them, and they stay in a cache from which the server sends them. Any thread may use it.
#include "actors/ipfs/shared_block_cache.hpp"
#include "messages/types/result.hpp"

#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>

namespace weir::ipfs {

class peer_retrievals {
public:
  static constexpr std::size_t max_waiting = 1024, max_waiting_per_peer = 64, max_peers_per_block = 32;
  static constexpr std::size_t max_failures = 4096, cache_bytes = 64 << 20;

  /// `on_finished` gets each peer that waited for a block, when that has arrived or has failed.
  peer_retrievals(std::uint64_t bytes_per_second, std::function<void(const std::string& peer)> on_finished)
      : bytes_per_second{bytes_per_second}, on_finished_{std::move(on_finished)} {}

  /// Queues the block, and returns whether the peer should wait for it. It should not if a limit is reached, if the
  /// block has failed since `forget_failures`, or if there is no listener.
  bool request(const std::string& peer, const cid& block);

  /// Sets the function that is called after a block has been queued. It must not call this object.
  /// Also forgets all requests, because the previous listener has not finished those that it took.
  void set_listener(std::function<void()> listener);
  /// Returns the next block to retrieve. Peers take turns.
  std::optional<cid> take();
  /// Ends the retrieval of a block from `take`.
  void finish(const cid& block, const result<bytes>& outcome);
  void forget_failures();

  const std::uint64_t bytes_per_second;
  shared_block_cache retrieved{cache_bytes};

private:
  std::function<void(const std::string&)> on_finished_;
  std::mutex mutex_;
  std::function<void()> listener_;
  std::map<cid, std::set<std::string>> waiting_;  ///< the peers of each block that is queued or being retrieved
  std::map<std::string, std::deque<cid>> queues_; ///< by the peer that asked first
  std::string last_peer_;
  std::set<cid> failed_;
};

} // namespace weir::ipfs
