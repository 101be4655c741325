#pragma once
// The one list of conditions. The summary, `weir status`, `weir doctor`, the metrics, the heartbeat and the alerts are
// views of it. It works from memory while nothing can be written, and without a majority.
//
// in:  the tally; the records, the seed and a test write, on the pool; the cluster's survey; a timer
// out: the heartbeat; alerts; a log line for each change
// Survives a restart: the history, the running time and unsent alerts, in a local table.
// HTTP thread only.
#include "node/operations/conditions/alert_sender.hpp"
#include "node/operations/conditions/heartbeat.hpp"
#include "node/operations/conditions/monitor_store.hpp"
#include "node/operations/conditions/node_conditions.hpp"
#include "node/operations/conditions/shared_reading.hpp"

namespace weir::api {

struct condition_report {
  summary_view summary;              ///< `attention` has the first causes of `conditions`
  std::vector<condition> conditions; ///< one for each id, the most urgent first
  cluster_survey cluster;
};

/// Puts the first 100 causes into `summary.attention`.
void show_causes(const std::vector<condition>& causes, summary_view& summary);

/// Whether a list comes with a new test of the disk. Only the operator's does.
enum class disk_test : std::uint8_t {
  none,
  started, ///< for a later list, unless the last test is only seconds old
  awaited,
};

/// The conditions that the caller may see.
task<condition_report> read_conditions(const context& c, disk_test test = disk_test::awaited);

class condition_monitor : public std::enable_shared_from_this<condition_monitor> {
public:
  /// `node` outlives this object, and its tally follows the records.
  explicit condition_monitor(services& node);
  void start();
  /// Stops the signals and stores the state. `read` still answers.
  void stop();

  task<condition_report> read(const caller& who, disk_test test);
  /// `duration_s` 0 mutes until the condition grows. The id is one that `read` has just returned.
  void mute(const std::string& id, std::int64_t duration_s);
  void unmute(const std::string& id);
  /// Null without --heartbeat.
  const api::heartbeat* heartbeat() const { return heartbeat_.get(); }

private:
  context own_context() const { return {local_operator, &node_, node_.self}; }
  history_time advance_time();
  history_delays delays() const;
  task<nothing> read_stored();
  task<nothing> test_disks();
  std::vector<condition> list(const caller& who, summary_view& summary, const cluster_survey& cluster) const;
  condition_report make_report(const caller& who, cluster_survey cluster);
  void announce(const condition_change& change, std::size_t serious);
  void review();
  monitor_state& state_to_save();

  services& node_;
  loop::timer timer_;
  std::shared_ptr<shared_reading> stored_reading_, disk_test_;
  std::shared_ptr<api::heartbeat> heartbeat_;
  std::shared_ptr<alert_sender> alerts_; ///< null without --alert-url
  monitor_store store_;
  monitor_state state_;
  std::optional<std::vector<condition>> stored_; ///< the last result of `read_stored_conditions`
  std::optional<status> probe_;                  ///< the last result of `probe_disks`
  std::chrono::steady_clock::time_point started_ = std::chrono::steady_clock::now();
  std::int64_t counted_uptime_ms_ = 0;
  epoch_delta counted_epochs_ = 0;
  revision head_at_last_review_, overdue_revision_; ///< the tally has had one review's time to reach the second
  bool is_stopped_ = false;
};

} // namespace weir::api
