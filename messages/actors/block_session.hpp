#pragma once
// Fetches the blocks of one read from the IPFS network. A `dag_fetcher` may also be a `block_session_source`.
#include "messages/types/cid.hpp"

#include <functional>
#include <memory>
#include <optional>
#include <stop_token>
#include <vector>

namespace weir {

/// It remembers who sent blocks, and stores nothing. Any thread may use it, and no call blocks.
class block_session {
public:
  virtual ~block_session() = default;
  using completion = std::function<void(result<bytes>)>;

  /// Removes and returns a prefetched block, if it has arrived.
  virtual std::optional<bytes> take(const cid& id) = 0;
  /// Fetches one block at a time. `done` is called once, on any thread, and must not block. The errors are those of
  /// `dag_fetcher::fetch`.
  virtual void fetch(const cid& id, const std::stop_token& stop, const completion& done) = 0;
  /// Requests blocks that the read will probably need. It does nothing before the first `fetch`, or when the node reads
  /// ahead too much already.
  virtual void prefetch(const std::vector<cid>& ids) = 0;
};

class block_session_source {
public:
  virtual ~block_session_source() = default;
  /// `by_operator` is as in `dag_request`.
  virtual std::unique_ptr<block_session> open_session(bool by_operator) = 0;
};

} // namespace weir
