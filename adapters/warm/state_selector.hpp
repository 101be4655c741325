#pragma once
// Names the tipset at which the contracts are read. A public endpoint is several nodes, and "latest" is whatever the
// one that answers has. So each call names a tipset that this node knows, and a backend that lacks it gives no answer.
// No reading is older than an earlier one, or than `max_read_lag`. Several threads may call it at once.
#include "adapters/chain/lotus_calls.hpp"

#include <chrono>
#include <functional>
#include <mutex>

namespace weir::warm {

class state_selector {
public:
  /// Blocks, and is thread-safe.
  using rpc = std::function<result<lotus::json_ptr>(lotus::rpc_call)>;

  explicit state_selector(rpc send) : send_{std::move(send)} {}

  /// Takes a head that the chain node has reported, unless a newer one is known.
  void on_head(const tipset& head);
  /// Forgets the heads, which may be those of another chain.
  void reset();
  /// Asks for the head, so that the next reading includes what has just happened.
  status refresh();

  /// Calls a method whose parameters are `first` and a block. `at` is an epoch below the head, or no_epoch for the
  /// newest state. errc::out_of_sync if no backend has it.
  result<lotus::json_ptr> call(const std::string& method, const std::string& first, epoch at);

private:
  result<lotus::json_ptr> call_at(const std::string& method, const std::string& first, epoch at);
  result<lotus::json_ptr> call_newest(const std::string& method, const std::string& first, epoch_delta lag);
  result<bool> is_head_executed();

  rpc send_;
  std::mutex mutex_; ///< for the members below
  tipset head_;
  std::chrono::system_clock::time_point heard_at_; ///< that clock goes on while the machine sleeps
  epoch newest_read_{0};
  std::optional<bool> is_head_executed_;
};

} // namespace weir::warm
