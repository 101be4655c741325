#pragma once
// Timeouts for many objects of one actor, with one timer that runs until the earliest of them.
#include "actors/support/service/due_times.hpp"
#include "actors/support/timer.hpp"
#include "messages/types/replicas.hpp"

#include <caf/actor_clock.hpp>
#include <caf/scheduled_actor.hpp>

namespace weir::cluster {

/// It must live as long as the actor.
class due_timer {
public:
  using time_point = caf::actor_clock::time_point;

  due_timer(caf::scheduled_actor* self, const timer_actor* timer, std::function<void(const object_id&)> on_due)
      : self_{self}, timer_{timer}, on_due_{std::move(on_due)} {}

  /// An object keeps only its earliest time.
  void add(const object_id& id, time_point::duration delay) {
    due_.add(id.value, self_->clock().now() + delay);
    arm();
  }
  void erase(const object_id& id) { due_.erase(id.value); }
  std::size_t size() const { return due_.size(); }

  void expire_until(time_point time) {
    for (auto& key : due_.take_until(time))
      on_due_(object_id{std::move(key)});
    arm();
  }

private:
  void arm() {
    const auto next = due_.earliest();
    if (!next || (armed_ && *armed_ <= *next))
      return;
    armed_ = next;
    const auto wait = std::chrono::ceil<std::chrono::milliseconds>(*next - self_->clock().now());
    run_after(self_, *timer_, std::max(wait, {}), [this, next] {
      if (armed_ != next) // an earlier timer has replaced this one
        return;
      armed_.reset();
      expire_until(self_->clock().now());
    });
  }

  caf::scheduled_actor* self_;
  const timer_actor* timer_;
  std::function<void(const object_id&)> on_due_;
  keyed_due_times<time_point> due_;
  std::optional<time_point> armed_;
};

} // namespace weir::cluster
