#pragma once
// Runs a `dag_walker` in steps on workers: it stores the blocks that have arrived and names the next ones to request.
// It does not know where blocks come from, and holds no thread between steps. Internal, and for the loop thread only.
#include "adapters/libp2p/bitswap/bitswap.hpp"
#include "adapters/libp2p/core/worker_pool.hpp"

#include <deque>

namespace weir::libp2p {

class dag_transfer : public std::enable_shared_from_this<dag_transfer> {
public:
  struct step {
    std::vector<cid> wanted;
    std::vector<cid> accepted; ///< the offered blocks that were stored
    std::size_t accepted_bytes = 0;
    bool has_progressed = false;
  };
  struct events {
    std::function<void(const step&)> on_step;
    /// The last event. No worker uses the sink any more.
    std::function<void(const result<fetch_progress>&)> on_end;
    /// Optional. It runs once, on a worker, before the first block is wanted. Its error ends the transfer.
    std::function<status()> before_first_want{};
  };

  /// Uses the request's roots, sink, local blocks, limits and `on_progress`.
  dag_transfer(worker_pool& workers, const fetch_request& request, events listener);

  /// Queues a wanted block. Call `advance` afterwards.
  void add(received_block block);
  /// Queues a block of a depth-first stream. It is stored if it is wanted or next in the DAG, and otherwise dropped.
  void offer(received_block block);
  /// Starts a step if none is running and there is work.
  void advance();
  /// Ends the transfer as soon as no step is running.
  void stop(const error& reason);

  bool has_backlog() const { return !queue_.empty(); }
  bool is_busy() const { return is_stepping_ || has_backlog(); }
  /// Whether sources should pause until the sink has caught up.
  bool is_full() const;

private:
  struct walk;
  struct queued_block {
    received_block block;
    bool is_offer = false;
  };

  void end_step(const result<step>& outcome);
  void finish(const result<fetch_progress>& outcome);

  worker_pool& workers_;
  events events_;
  std::function<void(const fetch_progress&)> on_progress_;
  std::shared_ptr<walk> walk_; ///< belongs to the worker during a step; null after the end
  std::deque<queued_block> queue_;
  std::size_t queued_bytes_ = 0;
  bool is_stepping_ = false;
  std::optional<error> stop_reason_;
};

} // namespace weir::libp2p
