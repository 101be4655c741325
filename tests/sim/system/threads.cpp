#include "tests/sim/system/threads.hpp"

#include "tests/sim/system/trace.hpp"

#include <array>
#include <utility>
#include <vector>

#include <sys/mman.h>
#include <ucontext.h>

namespace weir::sim {

struct thread {
  ucontext_t context{};
  void* stack = nullptr;
  std::function<void()>* body = nullptr;
  machine* home = nullptr;
  std::uint64_t number = 0;
  const void* awaited = nullptr; ///< null while it can run
  wakeup until{};
  bool was_woken = false, has_ended = false, is_detached = false;
};

namespace {

constexpr std::size_t stack_size = 8 << 20, guard_size = 64 << 10, max_threads = 1024;
/// Steps take time, so timers also fire while there is work.
constexpr duration step_time = std::chrono::microseconds{20};
constexpr std::uint64_t max_steps_without_idling = 300'000;

/// Has no allocator, because the allocator's own locks lead here.
struct thread_list {
  std::array<thread*, max_threads> items{};
  std::size_t size = 0;

  void add(thread* t) {
    if (size == items.size())
      fail_run("bounded threads", "The program has started more than 1,024 threads.");
    items[size++] = t;
  }
  thread* take(std::size_t index) { return std::exchange(items[index], items[--size]); }
};

// Libraries lock their mutexes before `main`, so none of this needs a constructor.
constinit thread main_thread;
constinit thread* running = &main_thread;
constinit thread* idle_waiter = nullptr;
constinit thread* ended_thread = nullptr; // its stack is still in use until the next thread runs
constinit thread_list runnable, blocked;
constinit dice order_dice;
constinit duration clock_time{0}, calendar_start{0}, first_due = never;
constinit std::uint64_t steps = 0, last_idle_step = 0, awaited_step = 0, choices_hash = 0, threads_started = 0;
constinit bool is_holding = false;
constinit std::vector<void*> spare_stacks;

void unblock(std::size_t index, bool was_woken) {
  auto* t = blocked.take(index);
  t->awaited = nullptr;
  t->was_woken = was_woken;
  runnable.add(t);
}

void unblock_due_threads() {
  first_due = never;
  for (std::size_t i = 0; i < blocked.size;) {
    if (const auto due = blocked.items[i]->until.due; due <= clock_time) {
      unblock(i, false);
    } else {
      first_due = std::min(first_due, due);
      ++i;
    }
  }
}

thread* choose_thread() {
  clock_time += step_time;
  if (++steps == awaited_step)
    wake(&awaited_step);
  if (steps - last_idle_step > max_steps_without_idling)
    fail_run("work ends", "The program has not been idle for 300,000 steps.");
  if (!is_holding && first_due <= clock_time)
    unblock_due_threads();
  if (runnable.size > 0)
    return runnable.take(order_dice.below(runnable.size));
  last_idle_step = steps;
  if (idle_waiter == nullptr)
    fail_run("no deadlock", "Every thread is blocked, including the one that moves the clock.");
  return std::exchange(idle_waiter, nullptr);
}

void release_ended_thread() {
  if (auto* t = std::exchange(ended_thread, nullptr)) {
    spare_stacks.push_back(t->stack);
    if (t->is_detached)
      delete t;
  }
}

void switch_thread() {
  auto* previous = std::exchange(running, choose_thread());
  note_choice(running->number);
  if (previous == running)
    return;
  const int error_number = errno;
  ::swapcontext(&previous->context, &running->context);
  release_ended_thread();
  errno = error_number;
}

void run_thread() {
  release_ended_thread();
  (*running->body)();
  delete running->body;
  running->has_ended = true;
  wake(running);
  ended_thread = running;
  switch_thread();
}

void* take_stack() {
  if (!spare_stacks.empty()) {
    auto* stack = spare_stacks.back();
    spare_stacks.pop_back();
    return stack;
  }
  auto* stack = ::mmap(nullptr, stack_size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
  if (stack == MAP_FAILED || ::mprotect(stack, guard_size, PROT_NONE) != 0)
    fail_run("the simulator works", "There is no memory for a thread's stack.");
  return stack;
}

} // namespace

wakeup wakeup::by_length(duration time) {
  return {time, time - clock_time < short_timer ? time : never};
}

void begin_scheduling(dice order, duration calendar) {
  order_dice = order;
  calendar_start = calendar;
}

duration now() {
  return clock_time;
}

duration true_calendar() {
  return calendar_start + clock_time;
}

dice& scheduling_dice() {
  return order_dice;
}

std::uint64_t schedule_hash() {
  return choices_hash;
}

void note_choice(std::uint64_t choice) {
  choices_hash = dice{choices_hash ^ choice ^ static_cast<std::uint64_t>(clock_time.count()) << 16}.next();
}

thread* current_thread() {
  return running;
}

machine& current_machine() {
  static constinit machine first;
  return running->home != nullptr ? *running->home : first;
}

thread* start_thread(std::function<void()> body, machine& where) {
  auto* t = new thread{
      .stack = take_stack(), .body = new std::function{std::move(body)}, .home = &where, .number = ++threads_started};
  ::getcontext(&t->context);
  t->context.uc_stack = {.ss_sp = t->stack, .ss_size = stack_size};
  ::makecontext(&t->context, run_thread, 0);
  runnable.add(t);
  return t;
}

void join(thread* other) {
  while (!other->has_ended)
    wait_on(other);
  delete other;
}

void detach(thread* other) {
  if (other->has_ended)
    delete other;
  else
    other->is_detached = true;
}

bool wait_on(const void* key, wakeup until) {
  running->awaited = key;
  running->until = until;
  first_due = std::min(first_due, until.due);
  blocked.add(running);
  switch_thread();
  return running->was_woken;
}

int wake(const void* key, int at_most) {
  int count = 0;
  for (std::size_t i = 0; i < blocked.size && count < at_most;) {
    if (blocked.items[i]->awaited == key) {
      unblock(i, true);
      ++count;
    } else {
      ++i;
    }
  }
  return count;
}

void yield() {
  runnable.add(running);
  switch_thread();
}

void sleep_exactly(duration length) {
  wait_on(&clock_time, wakeup::exactly(clock_time + length));
}

void wait_for_steps(std::uint64_t count, duration limit) {
  awaited_step = steps + count + 1;
  wait_on(&awaited_step, wakeup::exactly(clock_time + limit));
  awaited_step = 0;
}

void wait_until_idle() {
  idle_waiter = running;
  switch_thread();
}

wakeup next_wakeup() {
  wakeup first;
  for (std::size_t i = 0; i < blocked.size; ++i)
    first.merge(blocked.items[i]->until);
  return first;
}

void move_clock_to(duration time) {
  clock_time = std::max(clock_time, time);
}

void hold_timers(bool is_held) {
  is_holding = is_held;
}

bool are_timers_held() {
  return is_holding;
}

} // namespace weir::sim
