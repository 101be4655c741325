#pragma once
// Runs reads that scan many records on libuv's pool, so that the HTTP thread keeps serving. Reads of past revisions
// and of the present have one queue each, and each queue runs one read at a time, with owners taking turns.
// HTTP thread only.
#include "messages/types/ids.hpp"
#include "messages/types/result.hpp"

#include <deque>
#include <functional>
#include <memory>

namespace weir::loop {
class uv_loop;
}

namespace weir::api {

class read_queue : public std::enable_shared_from_this<read_queue> {
public:
  static constexpr std::size_t max_waiting = 2048;
  static constexpr std::size_t max_waiting_per_owner = 512;

  struct job {
    owner_id owner;
    std::function<bool()> cancelled; ///< a job whose caller has gone is dropped; may be null
    std::function<void()> read;      ///< runs on the pool
    std::function<void()> then;      ///< runs on the HTTP thread
  };

  explicit read_queue(loop::uv_loop& loop) : loop_{loop} {}

  /// errc::overloaded when a limit is reached.
  status add(bool past, job next);

private:
  struct queue {
    std::deque<job> waiting;
    bool busy = false;
  };
  void run_next(queue& from);

  loop::uv_loop& loop_;
  queue past_, present_;
};

} // namespace weir::api
