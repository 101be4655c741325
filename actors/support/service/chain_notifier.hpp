#pragma once
// Publishes the notification `chain_current`. Each actor that writes the chain view has one.
#include "actors/support/domain.hpp"
#include "actors/support/service/directory.hpp"

#include <utility>

namespace weir {

class chain_notifier {
public:
  /// Call it after a change of the view, and also before, because a view becomes stale by time alone.
  void observe(const domain& env) {
    const bool is_current = env.is_chain_current();
    if (!std::exchange(was_current_, is_current) && is_current)
      env.directory->publish({notification::kind::chain_current});
  }

private:
  bool was_current_ = false;
};

} // namespace weir
