#pragma once
// Limits the provider lookups of all sessions, so that requests for missing CIDs do not use up the DHT's lookups. The
// newest waiting lookup goes first, so that a request does not wait behind a burst of them. Loop thread only.
#include "adapters/loop/uv_loop.hpp"

#include <list>
#include <stop_token>

namespace weir::ipfs {

class lookup_queue {
public:
  explicit lookup_queue(loop::uv_loop& loop) : loop_{loop}, timer_{loop} {}

  /// Calls `start` when there is a place, unless `stop` has been requested by then. The place is free again after five
  /// seconds, or when `stop` is requested, which the caller must also do at the lookup's end and on the loop thread.
  void add(const std::stop_token& stop, loop::task start);

private:
  struct lookup;
  void start_next();

  loop::uv_loop& loop_;
  loop::timer timer_;
  std::list<std::shared_ptr<lookup>> waiting_, running_; ///< oldest first
};

} // namespace weir::ipfs
