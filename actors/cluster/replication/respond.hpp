#pragma once
// Tasks as the answers of the typed actors that are not services.
#include "actors/support/service/ask.hpp"
#include "actors/support/service/blocking_pool.hpp"

#include <caf/typed_response_promise.hpp>

namespace weir::cluster {

/// Answers the message that `self` is handling with the outcome of the task.
template <class Self, class T>
caf::result<T> respond_with(Self* self, task<T> work) {
  auto promise = self->template make_response_promise<T>();
  std::move(work).then([promise](result<T> outcome) mutable {
    outcome ? promise.deliver(*std::move(outcome)) : promise.deliver(to_caf(outcome.error()));
  });
  return promise;
}

/// Answers it with what `work` returns on the pool.
template <class Self, class Work>
auto respond_from_pool(Self* self, blocking_pool& pool, pool_lane lane, Work work) {
  return respond_with(self, pool.run(self, {lane}, std::move(work)));
}

} // namespace weir::cluster
