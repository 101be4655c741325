// Replaces the C library's threads, locks, waits and clocks with those of threads.hpp. A program's own definitions come
// before those of its shared libraries, so CAF, LevelDB and the C++ library use these too.
#include "tests/sim/system/kernel_call.hpp"
#include "tests/sim/system/threads.hpp"
#include "tests/sim/system/trace.hpp"

#include <array>
#include <cstdarg>
#include <ctime>

#include <linux/futex.h>
#include <poll.h>
#include <pthread.h>
#include <sys/single_threaded.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/sysinfo.h>
#include <sys/time.h>
#include <unistd.h>

using namespace weir::sim;

namespace {

constexpr int simulated_cores = 4;
/// The monotonic clock does not begin at zero, which the program may take for "never".
constexpr duration uptime_at_start = std::chrono::hours{1};

duration clock_origin(clockid_t clock) {
  const bool is_calendar = clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE;
  return is_calendar ? true_calendar() - now() + current_machine().clock_error : uptime_at_start;
}

duration length_of(const timespec& time) {
  constexpr std::time_t two_centuries = std::time_t{200} * 365 * 86400; // more would overflow
  return std::chrono::seconds{std::min(time.tv_sec, two_centuries)} + duration{time.tv_nsec};
}

wakeup wakeup_at(clockid_t clock, const timespec* time) {
  return time != nullptr ? wakeup::by_length(length_of(*time) - clock_origin(clock)) : wakeup{};
}

// A pthread_t is an integer that holds the address.
thread* thread_of(pthread_t id) {
  return reinterpret_cast<thread*>(id); // NOLINT(performance-no-int-to-ptr)
}

int owner_tag() {
  return static_cast<int>(reinterpret_cast<std::uintptr_t>(current_thread()) >> 4);
}

int wait_for_signal(pthread_cond_t* condition, pthread_mutex_t* mutex, wakeup until) {
  pthread_mutex_unlock(mutex);
  const bool was_signalled = wait_on(condition, until);
  pthread_mutex_lock(mutex);
  return was_signalled ? 0 : ETIMEDOUT;
}

/// Repeats `try_lock` until it succeeds. `waiters` spares an unlock the search for threads.
template <class Lock>
int acquire(Lock* lock, unsigned& waiters, int (*try_lock)(Lock*)) {
  while (try_lock(lock) != 0) {
    ++waiters;
    wait_on(lock);
    --waiters;
  }
  return 0;
}

long futex(const int* word, int operation, int value, const timespec* time) {
  const int command = operation & FUTEX_CMD_MASK;
  if (command == FUTEX_WAKE || command == FUTEX_WAKE_BITSET)
    return wake(word, value);
  auto until = wakeup_at((operation & FUTEX_CLOCK_REALTIME) != 0 ? CLOCK_REALTIME : CLOCK_MONOTONIC, time);
  if (command == FUTEX_WAIT && time != nullptr)
    until = wakeup::by_length(now() + length_of(*time));
  const bool has_changed = *word != value;
  if (!has_changed && wait_on(word, until))
    return 0;
  errno = has_changed ? EAGAIN : ETIMEDOUT;
  return -1;
}

} // namespace

// NOLINTBEGIN(performance-no-int-to-ptr): `syscall` passes pointers as integers
extern "C" {

int pthread_create(pthread_t* id, const pthread_attr_t*, void* (*body)(void*), void* given) noexcept {
  __libc_single_threaded = 0; // or the C++ library leaves out some of its wake-ups
  *id = reinterpret_cast<pthread_t>(start_thread([body, given] { body(given); }));
  return 0;
}
int pthread_join(pthread_t id, void**) {
  join(thread_of(id));
  return 0;
}
int pthread_detach(pthread_t id) noexcept {
  detach(thread_of(id));
  return 0;
}
pthread_t pthread_self() noexcept {
  return reinterpret_cast<pthread_t>(current_thread());
}
int pthread_setname_np(pthread_t, const char*) noexcept {
  return 0;
}
int sched_yield() noexcept {
  yield();
  return 0;
}
int get_nprocs() noexcept {
  return simulated_cores;
}

int pthread_mutex_trylock(pthread_mutex_t* mutex) noexcept {
  auto& state = mutex->__data;
  if (state.__count > 0 && (state.__kind % 4 != PTHREAD_MUTEX_RECURSIVE || state.__owner != owner_tag()))
    return EBUSY;
  ++state.__count;
  state.__owner = owner_tag();
  return 0;
}
int pthread_mutex_lock(pthread_mutex_t* mutex) noexcept {
  return acquire(mutex, mutex->__data.__nusers, pthread_mutex_trylock);
}
int pthread_mutex_unlock(pthread_mutex_t* mutex) noexcept {
  if (--mutex->__data.__count == 0 && mutex->__data.__nusers > 0)
    wake(mutex);
  return 0;
}

int pthread_rwlock_tryrdlock(pthread_rwlock_t* lock) noexcept {
  if (lock->__data.__cur_writer != 0)
    return EBUSY;
  ++lock->__data.__readers;
  return 0;
}
int pthread_rwlock_trywrlock(pthread_rwlock_t* lock) noexcept {
  if (lock->__data.__cur_writer != 0 || lock->__data.__readers > 0)
    return EBUSY;
  lock->__data.__cur_writer = 1;
  return 0;
}
int pthread_rwlock_rdlock(pthread_rwlock_t* lock) noexcept {
  return acquire(lock, lock->__data.__writers, pthread_rwlock_tryrdlock);
}
int pthread_rwlock_wrlock(pthread_rwlock_t* lock) noexcept {
  return acquire(lock, lock->__data.__writers, pthread_rwlock_trywrlock);
}
int pthread_rwlock_unlock(pthread_rwlock_t* lock) noexcept {
  if (lock->__data.__cur_writer != 0)
    lock->__data.__cur_writer = 0;
  else
    --lock->__data.__readers;
  if (lock->__data.__writers > 0)
    wake(lock);
  return 0;
}

int pthread_cond_wait(pthread_cond_t* condition, pthread_mutex_t* mutex) {
  return wait_for_signal(condition, mutex, {});
}
int pthread_cond_timedwait(pthread_cond_t* condition, pthread_mutex_t* mutex, const timespec* time) {
  return wait_for_signal(condition, mutex, wakeup_at(CLOCK_REALTIME, time));
}
int pthread_cond_clockwait(pthread_cond_t* condition, pthread_mutex_t* mutex, clockid_t clock, const timespec* time) {
  return wait_for_signal(condition, mutex, wakeup_at(clock, time));
}
int pthread_cond_signal(pthread_cond_t* condition) noexcept {
  wake(condition, 1);
  return 0;
}
int pthread_cond_broadcast(pthread_cond_t* condition) noexcept {
  wake(condition);
  return 0;
}

int nanosleep(const timespec* length, timespec*) { // lint: it passes simulated time
  wait_on(length, wakeup::by_length(now() + length_of(*length)));
  return 0;
}
int clock_gettime(clockid_t clock, timespec* time) noexcept {
  const auto count = (clock_origin(clock) + now()).count();
  *time = {count / std::nano::den, count % std::nano::den};
  return 0;
}
int gettimeofday(timeval* time, void*) noexcept { // lint: it reads the simulated clock
  const auto count = (clock_origin(CLOCK_REALTIME) + now()).count();
  *time = {count / std::nano::den, count % std::nano::den / 1000};
  return 0;
}
std::time_t time(std::time_t* into) noexcept {
  const std::time_t seconds = (clock_origin(CLOCK_REALTIME) + now()).count() / std::nano::den;
  return into != nullptr ? *into = seconds : seconds;
}

/// The C++ library waits for futures and atomics through this function.
long syscall(long number, ...) noexcept {
  std::array<long, 6> given{};
  va_list list;
  va_start(list, number);
  for (auto& each : given)
    each = va_arg(list, long);
  va_end(list);
  if (number == SYS_futex)
    return futex(reinterpret_cast<const int*>(given[0]), static_cast<int>(given[1]), static_cast<int>(given[2]),
                 reinterpret_cast<const timespec*>(given[3]));
  if (number == SYS_clock_gettime)
    return clock_gettime(static_cast<clockid_t>(given[0]), reinterpret_cast<timespec*>(given[1]));
  return kernel_call(number, given[0], given[1], given[2], given[3], given[4], given[5]);
}

// These two would leave the simulation.

int poll(pollfd* files, nfds_t count, int timeout_ms) {
  if (timeout_ms != 0)
    fail_run("the simulator works", "A thread waits in `poll`, which the simulator does not replace.");
  const timespec at_once{};
  return static_cast<int>(kernel_call(SYS_ppoll, argument(files), static_cast<long>(count), argument(&at_once)));
}
int socket(int, int, int) noexcept {
  errno = EAFNOSUPPORT;
  return -1;
}
}
// NOLINTEND(performance-no-int-to-ptr)
