#pragma once
// Chooses the next step for each preparation worker. Data sets take turns. In a cluster, a step is chosen only if its
// lease is available. The preparation service owns the planner, and runs the steps.
#include "actors/datasets/preparation_leases.hpp"
#include "actors/datasets/preparation_task.hpp"
#include "messages/support/retry.hpp"

#include <map>
#include <set>

namespace weir::datasets {

/// For a step that fails for a reason other than its data set, such as a member that is down.
inline constexpr retry_policy step_retries{std::chrono::milliseconds{500}, std::chrono::seconds{30}};

/// What is remembered of a data set that has work to do.
struct dataset_work {
  bool may_work = false; ///< this node has workers and can read the source, or the data set is being removed
  std::shared_ptr<open_scan> scan = std::make_shared<open_scan>();
  std::string started_until; ///< the key of the last generation that is done or was given to a worker
  unsigned failed_attempts = 0;
  retry_schedule retries{step_retries};
  std::uint64_t last_turn = 0;
  revision seen;      ///< of the record, while this member cannot work on it
  unix_ms stalled_at; ///< if the record keeps that revision
};

lease_key lease_of(const preparation_task& task);

struct step_planner {
  /// Null if no data set has a step for a worker. Forgets the data sets that are at rest.
  std::shared_ptr<preparation_task> next_task(const records::reader& state);
  /// Cancels the tasks that the record no longer wants. After a failure the other CARs in progress are finished.
  /// Returns whether new tasks may start.
  bool may_start(const dataset& set) const;
  /// Whether a task or a CAR that waits for its copies needs the lease.
  bool is_in_use(const lease_key& key) const;

  std::shared_ptr<const cluster::cluster_context> cluster; ///< null on a node that is alone
  std::vector<std::shared_ptr<preparation_task>> workers;  ///< null while idle; kept until the outcome is committed
  std::map<std::string, dataset_work> work;
  std::set<lease_key> awaiting_copies;

private:
  std::vector<preparation_task*> tasks_of(const std::string& id) const;
  bool is_available(const records::reader& state, const lease_key& key) const;
  bool has_leased_generations(const records::reader& state, preparation_task& task) const;
  status choose_step(const records::reader& state, dataset_work& w, preparation_task& task) const;

  std::uint64_t turns_ = 0;
};

} // namespace weir::datasets
