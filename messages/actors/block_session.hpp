#pragma once
// Fetches the blocks of one read from the IPFS network. A `dag_fetcher` may also be a `block_session_source`.
#include "messages/types/cid.hpp"

#include <memory>
#include <stop_token>
#include <vector>

namespace weir {

/// It remembers who sent blocks, and stores nothing. One thread at a time may use it.
class block_session {
public:
  virtual ~block_session() = default;
  /// Blocks until the block has arrived. The errors are those of `dag_fetcher::fetch`.
  virtual result<bytes> get(const cid& id, const std::stop_token& stop) = 0;
  /// Requests blocks that `get` will probably be called for, from the peers that sent earlier ones. It does not wait,
  /// and does nothing when the node reads ahead too much already.
  virtual void prefetch(const std::vector<cid>& ids) = 0;
};

class block_session_source {
public:
  virtual ~block_session_source() = default;
  /// `by_operator` is as in `dag_request`. The source must outlive the session.
  virtual std::unique_ptr<block_session> open_session(bool by_operator) = 0;
};

} // namespace weir
