#pragma once
// A task that a callback ends from any thread, so that no thread has to wait for it.
#include "actors/support/service/ask.hpp"

namespace weir {

/// Calls `start` at once with a callback that takes a result<T>. That callback must be called exactly once.
template <class T, class Start>
task<T> callback_task(caf::scheduled_actor* self, const Start& start) {
  const task_promise<T> done;
  const auto outcome = std::make_shared<std::optional<result<T>>>();
  const actor_wakeup wakeup{self, [done, outcome] { done(std::move(**outcome)); }};
  start(std::function<void(result<T>)>{[outcome, wakeup](result<T> given) {
    outcome->emplace(std::move(given));
    wakeup.send();
  }});
  return done.get_task();
}

} // namespace weir
