#pragma once
// A stable address for an actor that a supervisor may start anew: whoever
// holds the relay's handle always reaches the newest incarnation. It passes
// messages on in the sender's own turn (no mailbox, no hop); answers go
// straight back. While there is no incarnation, requests get errc::overloaded
// ("try again later"), after `close` errc::shutting_down.
#include <mutex>
#include <vector>

#include <caf/actor_cast.hpp>
#include <caf/actor_config.hpp>
#include <caf/actor_system.hpp>
#include <caf/mailbox_element.hpp>
#include <caf/monitorable_actor.hpp>

namespace weir {

class relay final : public caf::monitorable_actor {
public:
  explicit relay(caf::actor_config& cfg) : caf::monitorable_actor{cfg} {}

  void enqueue(caf::mailbox_element_ptr what, caf::execution_unit* host) override;
  const char* name() const override { return "relay"; }

  void point_to(caf::strong_actor_ptr target);
  /// Keeps messages for the next `point_to`, which must follow at once: an actor may ask one that starts after it.
  void hold();
  /// While there is no incarnation, requests get errc::not_leader.
  void mark_leader_only() { leader_only_ = true; }
  /// For good: nothing is passed on from now.
  void close();

private:
  static constexpr std::size_t max_held = 1024;

  std::mutex mutex_;
  caf::strong_actor_ptr target_;
  std::vector<caf::mailbox_element_ptr> held_;
  bool is_holding_ = false;
  bool closed_ = false;
  bool leader_only_ = false; ///< set before the handle is used
};

caf::strong_actor_ptr make_relay(caf::actor_system& system);
relay& relay_of(const caf::strong_actor_ptr& handle);

} // namespace weir
