#pragma once
// Keeps the state of the condition monitor in a local table. It writes on the pool, so that a disk that hangs does not
// stop the monitor, and what cannot be written stays in memory. HTTP thread only.
#include "node/operations/conditions/condition_history.hpp"
#include "node/operations/conditions/running_clock.hpp"
#include "node/operations/core/context.hpp"

namespace weir::api {

struct monitor_state {
  static constexpr std::uint32_t version = 1;
  condition_history history;
  std::vector<std::string> alerts{}; ///< not sent yet
  running_clock running{};

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("history", s.history);
    v("alerts", s.alerts);
    v("running", s.running);
  }
};

class monitor_store {
public:
  explicit monitor_store(context node) : node_{std::move(node)} {}

  /// A state that cannot be read is an empty one. That delays the ageing of conditions, and ends the mutes.
  monitor_state load();
  /// Does nothing if only the running time has changed, by less than ten minutes.
  void save(const monitor_state& state);
  /// Blocks until it is written.
  void save_now(const monitor_state& state);

private:
  struct pending_row;

  void set_row(const monitor_state& state);

  context node_;
  std::shared_ptr<pending_row> pending_;
  std::string saved_; ///< the last state, without its running time
  std::int64_t saved_running_ms_ = 0;
};

} // namespace weir::api
