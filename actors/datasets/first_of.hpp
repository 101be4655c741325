#pragma once
// Waits for the earlier of two tasks.
#include "actors/support/service/task.hpp"

namespace weir::datasets {

/// The other task continues, and its outcome is dropped.
inline task<nothing> first_of(task<nothing> a, task<nothing> b) {
  const task_promise<nothing> first;
  std::move(a).then(first);
  std::move(b).then(first);
  return first.get_task();
}

} // namespace weir::datasets
