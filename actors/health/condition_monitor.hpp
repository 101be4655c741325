#pragma once
// Makes the list of conditions from its sources, and follows its changes. It runs in the turns of the health service.
#include "actors/health/arrivals/arrival_log.hpp"
#include "actors/health/monitor_store.hpp"
#include "actors/health/node_conditions.hpp"
#include "actors/health/requests.hpp"
#include "actors/health/service_watchdog.hpp"
#include "actors/health/shared_reading.hpp"
#include "actors/health/summary/tally.hpp"

namespace weir::health {

/// Tells the operator of the changes of the list.
class condition_listener {
public:
  condition_listener() = default;
  condition_listener(const condition_listener&) = delete;
  condition_listener& operator=(const condition_listener&) = delete;
  virtual ~condition_listener() = default;

  /// Is called after each review, with the operator's whole list and what has changed in it.
  virtual void on_review(const std::vector<condition>& all, const std::vector<condition_change>& changes,
                         const history_time& now) = 0;
  /// The conditions of the signals themselves.
  virtual std::vector<condition> failures() const = 0;
  /// Whether a change reaches anyone at once. The list is reviewed less often otherwise.
  virtual bool wants_prompt_reviews() const = 0;
};

class condition_monitor {
public:
  /// `owner` and `totals` outlive this object.
  condition_monitor(service& owner, health_node node, tally& totals);
  /// Starts the regular reviews. `listener` outlives them.
  void start(condition_listener& listener);
  /// Ends the reviews and stores the state. `read` still answers.
  void stop();

  task<condition_report> read(caller who, disk_test test);
  /// `duration_s` 0 mutes until the condition grows. The id is one that `read` has just returned.
  void mute(const std::string& id, std::int64_t duration_s);
  void unmute(const std::string& id);

  void on_transaction(const committed& t);
  void on_upload(const collections::note_upload& upload);

  /// What survives a restart. Call `save` after a change outside a review.
  monitor_state& state() { return state_; }
  void save();

private:
  history_time advance_time();
  calendar_time calendar_now() const;
  unix_ms chain_or_wall_time() const;
  history_delays delays() const;
  std::chrono::milliseconds pace() const;
  task<nothing> read_stored();
  task<nothing> test_disks();
  void add_stored(const caller& who, std::vector<condition>& found) const;
  std::vector<condition> list(const caller& who, summary_view& summary, const cluster_survey& cluster) const;
  condition_report make_report(const caller& who, cluster_survey cluster);
  void review();

  service& owner_;
  const std::shared_ptr<const health_node> node_;
  tally& tally_;
  condition_listener* listener_ = nullptr;
  shared_reading stored_reading_, disk_test_;
  service_watchdog watchdog_;
  monitor_store store_;
  monitor_state state_;
  arrival_log arrivals_;
  std::optional<stored_findings> stored_; ///< the last result of `read_stored_conditions`
  std::optional<status> probe_;           ///< the last result of `probe_disks`
  std::chrono::steady_clock::time_point started_;
  std::int64_t counted_uptime_ms_ = 0;
  epoch_delta counted_epochs_ = 0;
  revision head_at_last_review_, overdue_revision_; ///< the tally has had one review's time to reach the second
  bool is_stopped_ = false;
};

} // namespace weir::health
