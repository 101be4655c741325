#pragma once
// Gives an active preparation a `problem` while no worker can continue it. The state stays `active`, because the work
// resumes by itself when a worker becomes available. Part of the preparation service, on its thread.
#include "actors/support/domain.hpp"
#include "messages/types/datasets.hpp"

#include <set>

namespace weir::datasets {

class stall_reporter {
public:
  /// `d` must live as long as the actor.
  stall_reporter(caf::scheduled_actor* self, const domain& d) : self_{self}, d_{d} {}

  /// Is called for a data set that this node cannot work on. In a cluster the problem is recorded after ten seconds in
  /// which the data set made no progress, if no member that is up has one of its leases.
  void cannot_work_on(const std::string& id);
  /// Is called before a step of the data set is run here.
  void working_on(const dataset& set);
  /// Records why a step waits to be retried. The next step that succeeds clears the problem.
  void report(const std::string& id, problem why);

private:
  caf::scheduled_actor* self_;
  const domain& d_;
  std::set<std::string> watched_;
};

} // namespace weir::datasets
