#pragma once
// The blocks that open reads are working from. Code that deletes a DAG checks here first, and defers the deletion while
// the DAG has a leased block. Thread-safe. Nothing survives a restart.
#include "messages/types/cid.hpp"

#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <string>

namespace weir {

class read_leases : public std::enable_shared_from_this<read_leases> {
public:
  using block_filter = std::function<bool(const cid&)>;

  /// Leases the block for as long as the result lives.
  std::shared_ptr<const void> acquire(const cid& block);

  /// Returns whether `matches` accepts a leased block. If so, calls `on_end` when that block's last lease ends, on the
  /// thread that ends it. A block has one callback for each `key`.
  bool any(const block_filter& matches, const std::string& key = {}, std::function<void()> on_end = {});

private:
  struct leased_block {
    std::size_t count = 0;
    std::map<std::string, std::function<void()>> callbacks;
  };

  void release(const cid& block);

  std::mutex mutex_;
  std::map<cid, leased_block> blocks_;
};

} // namespace weir
