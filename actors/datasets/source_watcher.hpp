#pragma once
// The part of the service `datasets` that decides whether this core member takes the leases of a data set. It checks
// the sources again and again, because a mount that fails or returns sends no event.
#include "actors/datasets/source_monitor.hpp"
#include "actors/support/service/service.hpp"

#include <set>

namespace weir::datasets {

class source_watcher {
public:
  source_watcher(service& owner, const std::shared_ptr<const dataset_backends>& backends);
  source_watcher(const source_watcher&) = delete;
  source_watcher& operator=(const source_watcher&) = delete;
  ~source_watcher();

  /// Runs as long as the service. It marks each active data set, by its id, after a check.
  task<nothing> run();

  /// Whether this member sees the source or the next step needs none, and no member with more room should do the work.
  /// Starts a check if the source has had none.
  bool may_prepare(const dataset& set);
  /// Whether a step that has failed is left to another member. If not, the error is the data set's.
  bool leaves_to_others(const dataset& set, const error& why);

  const std::shared_ptr<source_monitor>& monitor() const { return monitor_; }

private:
  task<nothing> refresh(dataset set);
  task<nothing> check(dataset set);
  bool has_roomier_member(const dataset& set) const;

  service& owner_;
  std::shared_ptr<source_monitor> monitor_;
  cluster::peer_handler server_;
  std::set<std::string> checking_; ///< the ids of data sets
  unix_ms full_until_{};           ///< a step has found no room shortly before this time
};

} // namespace weir::datasets
