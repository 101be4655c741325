#include "actors/support/supervisor.hpp"

#include "actors/support/prepare.hpp"
#include "actors/support/relay.hpp"
#include "messages/support/log.hpp"

#include <deque>

#include <caf/stateful_actor.hpp>
#include <caf/typed_event_based_actor.hpp>

namespace weir {

namespace {

using supervisor_actor = cluster::leadership_listener::extend<caf::reacts_to<atom::start, std::size_t>,
                                                              caf::reacts_to<atom::abort, std::size_t>,
                                                              caf::reacts_to<atom::abort, std::size_t, caf::actor_id>>;

struct supervisor_state {
  struct child {
    child_spec spec;
    caf::strong_actor_ptr relay_handle;
    caf::strong_actor_ptr running;
    std::deque<caf::actor_clock::time_point> deaths;
    std::chrono::milliseconds wait{0};
  };

  explicit supervisor_state(supervisor_actor::pointer self) : self{self} {}

  void start(std::size_t index) {
    auto& c = children[index];
    if (stopping || c.running || !c.spec.start || (c.spec.leader_only && (fence == 0 || demoting)))
      return;
    c.running = c.spec.start();
    self->monitor(c.running);
    relay_of(c.relay_handle).point_to(c.running);
  }

  void down(const caf::down_msg& d) {
    for (std::size_t i = 0; i < children.size(); ++i)
      if (children[i].running && children[i].running == d.source) {
        relay_of(children[i].relay_handle).point_to(nullptr);
        children[i].running = nullptr;
        if (stopping)
          stop_next();
        else if (demoting && children[i].spec.leader_only)
          demote_next();
        else
          revive(i, d.reason);
        return;
      }
  }

  void revive(std::size_t index, const caf::error& reason) {
    auto& c = children[index];
    auto now = self->clock().now();
    c.deaths.push_back(now);
    while (now - c.deaths.front() > policy.within)
      c.deaths.pop_front();
    if (c.deaths.size() > policy.limit) {
      spdlog::error("{} crashed {} times within {} s: giving up", c.spec.name, c.deaths.size(), policy.within.count());
      give_up = to_caf(fail(errc::internal, c.spec.name + " keeps crashing: " + to_string(from_caf(reason))));
      stop();
      return;
    }
    c.wait = c.deaths.size() == 1 ? policy.first : std::min(c.wait * 2, policy.most);
    spdlog::warn("{} crashed ({}); restarting in {} ms", c.spec.name, to_string(from_caf(reason)), c.wait.count());
    self->delayed_send(self, c.wait, atom::start_v, index);
  }

  void lead(std::uint64_t next_fence) {
    if (stopping || std::exchange(wanted_fence, next_fence) == next_fence || demoting)
      return;
    demoting = true;
    hooks.changed(false);
    for (auto& c : children)
      if (c.spec.leader_only)
        relay_of(c.relay_handle).point_to(nullptr);
    demote_next();
  }

  /// Ends the last leader-only child; its DOWN brings us back here. Then starts them all if this member leads.
  void demote_next() {
    for (auto i = children.size(); i-- > 0;)
      if (const auto& c = children[i]; c.running && c.spec.leader_only) {
        self->send_exit(caf::actor_cast<caf::actor>(c.running), caf::exit_reason::user_shutdown);
        self->delayed_send(self, policy.grace, atom::abort_v, i, c.running->id());
        return;
      }
    demoting = false;
    fence = wanted_fence;
    if (fence == 0)
      return;
    hooks.before_start(fence);
    for (const auto& c : children)
      if (c.spec.leader_only && c.spec.start)
        relay_of(c.relay_handle).hold();
    for (std::size_t i = 0; i < children.size(); ++i)
      if (children[i].spec.leader_only)
        start(i);
    hooks.changed(true);
  }

  /// The fence keeps a child that is stuck from committing, so the next leadership need not wait for it.
  void abandon(std::size_t index, caf::actor_id id) {
    auto& c = children[index];
    if (stopping || !c.running || c.running->id() != id)
      return;
    self->send_exit(caf::actor_cast<caf::actor>(c.running), caf::exit_reason::kill);
    c.running = nullptr;
    demote_next();
  }

  void stop() {
    if (std::exchange(stopping, true))
      return;
    if (hooks.changed)
      hooks.changed(false);
    for (auto& c : children)
      relay_of(c.relay_handle).close();
    next = children.size();
    stop_next();
  }

  /// The last running child is told to end; its DOWN brings us back here.
  void stop_next() {
    while (next > 0) {
      auto& c = children[next - 1];
      if (c.running) {
        self->send_exit(caf::actor_cast<caf::actor>(c.running), caf::exit_reason::user_shutdown);
        self->delayed_send(self, policy.grace, atom::abort_v, next - 1);
        return;
      }
      --next;
    }
    self->quit(give_up ? give_up : caf::error{caf::exit_reason::user_shutdown});
  }

  void kill(std::size_t index) {
    auto& c = children[index];
    if (!stopping || !c.running)
      return;
    spdlog::warn("{} did not stop within {} ms and was killed", c.spec.name, policy.grace.count());
    self->send_exit(caf::actor_cast<caf::actor>(c.running), caf::exit_reason::kill);
    c.running = nullptr; // a blocked thread cannot be ended; what it holds is dropped with the process
    stop_next();
  }

  static constexpr const char* name = "supervisor";
  supervisor_actor::pointer self;
  restart_policy policy;
  std::vector<child> children;
  std::size_t next = 0;
  bool stopping = false;
  caf::error give_up;
  leadership_hooks hooks;
  std::uint64_t fence = 0, wanted_fence = 0; ///< 0: this member does not lead
  bool demoting = false;
};

/// The children run already (or have died: their DOWN comes at once).
supervisor_actor::behavior_type supervise(supervisor_actor::stateful_pointer<supervisor_state> self,
                                          restart_policy policy, leadership_hooks hooks, std::vector<child_spec> specs,
                                          const std::vector<caf::strong_actor_ptr>& relays,
                                          const std::vector<caf::strong_actor_ptr>& running) {
  prepare(self);
  auto& state = self->state;
  state.policy = policy;
  state.hooks = std::move(hooks);
  for (std::size_t i = 0; i < specs.size(); ++i) {
    state.children.push_back({std::move(specs[i]), relays[i], running[i], {}, {}});
    if (running[i])
      self->monitor(running[i]);
  }
  self->set_down_handler([self](const caf::down_msg& d) { self->state.down(d); });
  self->set_exit_handler([self](const caf::exit_msg&) { self->state.stop(); });
  return {
      [self](atom::start, std::size_t index) { self->state.start(index); },
      [self](atom::abort, std::size_t index) { self->state.kill(index); },
      [self](atom::abort, std::size_t index, caf::actor_id id) { self->state.abandon(index, id); },
      [self](const cluster::leadership& now) { self->state.lead(now.fence.value); },
  };
}

} // namespace

supervised
spawn_supervisor(caf::actor_system& system, std::size_t children,
                 const std::function<std::vector<child_spec>(const std::vector<caf::strong_actor_ptr>&)>& specs,
                 restart_policy policy, leadership_hooks hooks) {
  supervised made;
  for (std::size_t i = 0; i < children; ++i)
    made.relays.push_back(make_relay(system));
  auto list = specs(made.relays);
  // Here and not in the supervisor's first turn: whoever gets the handles can use them at once.
  std::vector<caf::strong_actor_ptr> running(children);
  for (std::size_t i = 0; i < children; ++i)
    if (list[i].leader_only)
      relay_of(made.relays[i]).mark_leader_only();
    else if (list[i].start)
      relay_of(made.relays[i]).hold();
  for (std::size_t i = 0; i < children; ++i)
    if (!list[i].leader_only && list[i].start) {
      running[i] = list[i].start();
      relay_of(made.relays[i]).point_to(running[i]);
    }
  made.listener = system.spawn(supervise, policy, std::move(hooks), std::move(list), made.relays, running);
  made.supervisor = caf::actor_cast<caf::actor>(made.listener);
  return made;
}

} // namespace weir
