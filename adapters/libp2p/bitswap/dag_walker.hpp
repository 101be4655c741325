#pragma once
// The blocking half of a fetch: it stores verified blocks, follows their links and enforces the limits.
// Internal. One worker at a time uses it.
#include "adapters/libp2p/bitswap/bitswap.hpp"
#include "storage/support/digest_table.hpp"

namespace weir::libp2p {

struct dag_link {
  cid id;
  std::size_t depth = 0;
  std::size_t expected_size = 0; ///< an estimate from the parent; it only sizes the request window
};

/// Whether Weir has the CID's hash function, at its full length. No other block may be requested.
bool is_verifiable(const cid& id);
error unverifiable_block(const cid& id);

class dag_walker {
public:
  explicit dag_walker(const fetch_request& request);

  /// Writes a verified block to the sink and queues its links.
  status store(const dag_link& link, bytes_view block);
  /// Returns the next blocks to request, depth first, each once: at most `max_count`, and no more after their expected
  /// sizes reach `max_bytes`. It may return fewer, or none, after it has passed many local or repeated blocks.
  result<std::vector<dag_link>> next(std::size_t max_count, std::size_t max_bytes);

  bool exhausted() const { return pending_.empty(); }
  const fetch_progress& progress() const { return progress_; }

private:
  status count(const dag_link& link, std::uint64_t size);
  status queue_links(const dag_link& parent, bytes_view block);
  /// Handles a block that needs no request. Returns whether it was one.
  result<bool> visit_local(const dag_link& link);

  std::shared_ptr<block_sink> sink_;
  std::shared_ptr<block_source> local_;
  fetch_limits limits_;
  bool recursive_;
  std::vector<dag_link> pending_; ///< a stack
  digest_table seen_;
  fetch_progress progress_;
};

} // namespace weir::libp2p
