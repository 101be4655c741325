#pragma once
// Limits the blocks that are being retrieved from providers at once. Requests for one block share one retrieval, and
// recently retrieved blocks are cached for readers that are slightly behind. For one thread.
#include "actors/store/retrieval/read_source.hpp"

#include <deque>
#include <functional>
#include <map>

namespace weir {

struct retrieval_limits {
  std::size_t active = 16;            ///< blocks being retrieved
  std::size_t requests = 1024;        ///< requests waiting for a block, merged ones included
  std::size_t cache_bytes = 64 << 20; ///< of recently retrieved blocks
};

class retrieval_queue {
public:
  using callback = std::function<void(const result<bytes>&)>;
  /// Starts one retrieval, and calls its argument once with the verified block or an error.
  using starter = std::function<void(callback)>;

  explicit retrieval_queue(const retrieval_limits& limits = {}) : limits_{limits}, recent_{limits.cache_bytes} {}

  /// Calls `done` with the block. `start` runs only if the block is neither cached nor requested already. Blocks are
  /// retrieved in the order of their first request. Fails with errc::overloaded if too many requests wait.
  void request(const cid& block, starter start, callback done);

private:
  struct retrieval {
    starter start;
    std::vector<callback> waiting;
  };

  void start_queued();
  void finished(const cid& key, const result<bytes>& block);

  retrieval_limits limits_;
  block_cache recent_;
  std::map<cid, retrieval> retrievals_; ///< queued and active, by the raw CID of the block
  std::deque<cid> queued_;
  std::size_t active_ = 0, requests_ = 0;
  bool starting_ = false;
};

} // namespace weir
