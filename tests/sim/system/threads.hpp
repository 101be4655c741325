#pragma once
// The threads and the clock of the simulated process. Every thread that the program starts is a coroutine on the one
// real thread. It runs until it blocks, and the seed then chooses the next one.
#include "tests/sim/system/dice.hpp"

#include <algorithm>
#include <chrono>
#include <functional>
#include <string>

namespace weir::sim {

/// A time since the start of the simulation, or a length of time.
using duration = std::chrono::nanoseconds;
inline constexpr duration never = duration::max();

/// A computer of the simulation. A thread belongs to the machine of the thread that started it.
struct machine {
  duration clock_error{0};
  bool is_online = true;
  std::string disk_folder{};   ///< the files below it count against `disk_size`
  std::uint64_t disk_size = 0; ///< 0: there is always room
  std::string vault_folder{};  ///< the files below it are on another file system
  std::uint64_t vault_size = 0;
  bool do_vaults_hang = false; ///< `stat` blocks there. Wake the machine when that ends.
};

/// When a waiting thread wants to run again.
struct wakeup {
  /// A timer that is shorter than this usually belongs to work in progress, such as a retry.
  static constexpr duration short_timer = std::chrono::seconds{25};

  duration due = never;   ///< its first timer
  duration soon = never;  ///< its first short timer, which the clock passes only if nothing else is happening
  duration exact = never; ///< the clock never passes this

  static wakeup exactly(duration time) { return {time, time, time}; }
  /// For a timer that starts now.
  static wakeup by_length(duration time);
  void merge(const wakeup& other) {
    *this = {std::min(due, other.due), std::min(soon, other.soon), std::min(exact, other.exact)};
  }
};

struct thread;

/// Call it once, before the first thread is started. `calendar` is the time since 1970 at which the simulation starts.
void begin_scheduling(dice order, duration calendar);

duration now();
/// The time since 1970, without any machine's error.
duration true_calendar();
/// Decides everything about the order of events.
dice& scheduling_dice();
/// A hash of the threads and actors that were chosen, and of the times.
std::uint64_t schedule_hash();
/// Adds a choice of the caller to that hash.
void note_choice(std::uint64_t choice);

thread* current_thread();
machine& current_machine();
thread* start_thread(std::function<void()> body, machine& where = current_machine());
/// Each thread is joined or detached once.
void join(thread* other);
void detach(thread* other);

/// Blocks until `key` is woken, and then returns true, or until the time has come.
bool wait_on(const void* key, wakeup until = {});
/// Returns how many threads it woke.
int wake(const void* key, int at_most = INT32_MAX);
/// Lets the seed choose a thread again.
void yield();
void sleep_exactly(duration length);
/// Returns after that many steps of other threads, or at the latest after `limit`. It stops work in the middle.
void wait_for_steps(std::uint64_t count, duration limit);

// The rest is for the one thread that moves the clock.

/// Returns when no other thread can run.
void wait_until_idle();
wakeup next_wakeup();
void move_clock_to(duration time);
/// While they are held, no timer fires.
void hold_timers(bool is_held);
bool are_timers_held();

} // namespace weir::sim
