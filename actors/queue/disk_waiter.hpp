#pragma once
// Lets a job wait while the node makes room on its disk. The log and the condition `data-waiting` say for what.
#include "actors/collections/objects.hpp"
#include "actors/queue/job_run.hpp"
#include "actors/support/service/task.hpp"

namespace weir::queue {

class disk_waiter {
public:
  explicit disk_waiter(job_run& run) : run_{run} {}

  /// Ends after a pause if `why` says that room will come, and otherwise with that error.
  task<nothing> pause(const error& why);
  /// Stores the objects as soon as there is room for them.
  task<object_outcomes> put(put_small_objects batch);

private:
  job_run& run_;
  std::string logged_;
};

} // namespace weir::queue
