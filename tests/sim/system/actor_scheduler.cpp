// Replaces the node's scheduler with CAF's deterministic one. A single thread runs one message at a time, and the seed
// chooses the actor.
#include "actors/support/scheduler.hpp"
#include "tests/sim/system/threads.hpp"

#include <caf/actor_system_config.hpp>
#include <caf/scheduler/test_coordinator.hpp>

#include <queue>

namespace weir::sim {

namespace {

/// On average. Other threads are then slow beside the actors, so that a service's passes cover several events each.
constexpr std::uint64_t messages_per_turn = 16;

/// CAF's test clock on the simulated time. It wakes the scheduler's thread for a timer that is earlier than the others.
class simulated_actor_clock : public caf::detail::test_actor_clock {
public:
  time_point now() const noexcept override { return clock_type::now(); }

  void set_ordinary_timeout(time_point t, caf::abstract_actor* who, caf::atom_value type, std::uint64_t id) override {
    note_timer(t);
    test_actor_clock::set_ordinary_timeout(t, who, type, id);
  }
  void set_multi_timeout(time_point t, caf::abstract_actor* who, caf::atom_value type, std::uint64_t id) override {
    note_timer(t);
    test_actor_clock::set_multi_timeout(t, who, type, id);
  }
  using test_actor_clock::schedule_message;
  void schedule_message(time_point t, caf::strong_actor_ptr to, caf::mailbox_element_ptr what) override {
    note_timer(t);
    test_actor_clock::schedule_message(t, std::move(to), std::move(what));
  }
  /// It is no short timer, because nearly all requests are answered long before.
  void set_request_timeout(time_point t, caf::abstract_actor* who, caf::message_id id) override {
    if (schedule().empty() || t < schedule().begin()->first)
      wake(this);
    test_actor_clock::set_request_timeout(t, who, id);
  }

  void fire_due_timers() {
    if (are_timers_held())
      return;
    while (!short_timers_.empty() && short_timers_.top() <= sim::now())
      short_timers_.pop();
    trigger_expired_timeouts();
  }

  wakeup next_timer() const {
    const auto soon = short_timers_.empty() ? never : short_timers_.top();
    wakeup next{soon, soon};
    if (!schedule().empty())
      next.merge({simulated_time(schedule().begin()->first)});
    return next;
  }

private:
  duration simulated_time(time_point t) const { return sim::now() + (t - now()); }

  void note_timer(time_point t) {
    if (const auto timer = wakeup::by_length(simulated_time(t)); timer.soon != never)
      short_timers_.push(timer.soon);
    wake(this);
  }

  std::priority_queue<duration, std::vector<duration>, std::greater<>> short_timers_;
};

class seeded_coordinator : public caf::scheduler::test_coordinator {
public:
  using test_coordinator::test_coordinator;

  static caf::actor_system::module* make(caf::actor_system& system, caf::detail::type_list<>) {
    return new seeded_coordinator{system};
  }
  simulated_actor_clock& clock() noexcept override { return clock_; }

protected:
  void start() override {
    test_coordinator::start();
    worker_ = start_thread([this] { work(); });
  }
  void stop() override {
    is_stopping_ = true;
    wake(&clock_);
    join(worker_);
    clock_.cancel_all();
    test_coordinator::stop();
  }
  void enqueue(caf::resumable* job) override {
    if (jobs.empty())
      wake(&clock_);
    test_coordinator::enqueue(job);
  }

private:
  void work() {
    while (!is_stopping_) {
      clock_.fire_due_timers();
      if (jobs.empty()) {
        wait_on(&clock_, clock_.next_timer());
        continue;
      }
      const auto choice = scheduling_dice().below(jobs.size());
      std::swap(jobs.front(), jobs[choice]);
      run_once();
      note_choice(choice);
      if (scheduling_dice().one_in(messages_per_turn))
        yield();
    }
  }

  simulated_actor_clock clock_;
  thread* worker_ = nullptr;
  bool is_stopping_ = false;
};

} // namespace

} // namespace weir::sim

void weir::use_scheduler(caf::actor_system_config& config, std::size_t /* threads */) {
  config.load<sim::seeded_coordinator>();
}
