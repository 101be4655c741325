#pragma once
// Keeps the state of the condition monitor in local tables. It writes on the pool, so that a disk that hangs does not
// stop the monitor, and what cannot be written stays in memory.
#include "actors/health/arrivals/arrival_record.hpp"
#include "actors/health/conditions/condition_history.hpp"
#include "actors/health/outcome/active_days.hpp"
#include "actors/health/outcome/chain_contact.hpp"
#include "actors/health/running_clock.hpp"
#include "actors/health/signals/notification_schedule.hpp"
#include "actors/support/service/service.hpp"

namespace weir::health {

struct monitor_state {
  static constexpr std::uint32_t version = 3;
  condition_history history;
  std::vector<std::string> alerts{}; ///< the bodies of those that were not sent yet, the oldest first
  notification_schedule notifications{};
  running_clock running{};
  active_days days{};
  chain_contact chain{};

  template <class Self, class V>
  static void fields(Self& s, V& v) {
    v("history", s.history);
    v("alerts", s.alerts);
    v("running", s.running);
    v("notifications", s.notifications, 2);
    v("days", s.days, 3);
    v("chain", s.chain, 3);
  }
};

class monitor_store {
public:
  /// `owner` outlives this object, and runs it.
  explicit monitor_store(service& owner);

  /// A state that cannot be read is an empty one. That delays the ageing of conditions, and ends the mutes.
  monitor_state load();
  /// Likewise leaves out the records that cannot be read.
  arrival_records load_arrivals() const;
  /// Leaves the state out if only the running time has changed, by less than ten minutes.
  void save(const monitor_state& state, const arrival_changes& arrivals);
  /// Blocks until it is written.
  void save_now(const monitor_state& state, const arrival_changes& arrivals);

private:
  struct pending_rows;

  void add_state(const monitor_state& state);
  void add_arrivals(const arrival_changes& arrivals);

  service& owner_;
  std::shared_ptr<pending_rows> pending_;
  std::string saved_; ///< the last state, without its running time
  std::int64_t saved_running_ms_ = 0;
  bool is_writing_ = false;
};

} // namespace weir::health
