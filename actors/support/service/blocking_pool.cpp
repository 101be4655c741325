#include "actors/support/service/blocking_pool.hpp"

#include "actors/support/service/ask.hpp"

#include <algorithm>
#include <condition_variable>
#include <list>
#include <map>
#include <mutex>
#include <thread>

namespace weir {

namespace {

struct lane_limits {
  std::string_view name;
  std::size_t threads, threads_per_owner, waiting, waiting_per_owner;
  /// How long a job waits for a running thread before another one takes it. Waking a thread costs more than a short
  /// job.
  std::chrono::milliseconds start_delay{0};
};

constexpr auto limits_by_lane = std::to_array<lane_limits>({
    {"read", 8, 4, 2048, 512},
    {"history", 2, 1, 2048, 512},
    {"file", 8, 4, 4096, 1024},
    {"password", 1, 1, 64, 64},
    {"transfer", 192, 32, 4096, 1024},
    {"download", 32, 16, 65536, 16384, std::chrono::milliseconds{1}},
});

/// The actor's handler owns it, so that the captures of `work` are normally destroyed on the actor.
struct pool_work {
  std::function<void()> work;
  error failure = fail(errc::shutting_down, "The node is stopping.");

  void run() {
    try {
      work();
    } catch (...) {
      failure = detail::error_of_exception();
    }
  }
};

struct queued_pool_job {
  blocking_job job;
  const caf::scheduled_actor* actor;
  std::shared_ptr<pool_work> work;
  actor_wakeup wakeup;
  std::chrono::steady_clock::time_point queued_at = std::chrono::steady_clock::now();

  void finish() {
    work.reset();
    wakeup.send();
  }
};

struct pool_lane_state {
  std::list<queued_pool_job> waiting;
  std::map<owner_id, std::size_t> running_by_owner;
  std::size_t threads = 0, running = 0;
  bool is_waking = false;   ///< a thread has been notified or started, and has not yet looked at the jobs
  bool has_standby = false; ///< a thread waits for the end of a `start_delay`
  std::condition_variable changed;

  std::size_t running_of(const owner_id& owner) const {
    const auto found = running_by_owner.find(owner);
    return found == running_by_owner.end() ? 0 : found->second;
  }
};

} // namespace

struct blocking_pool::state : std::enable_shared_from_this<state> {
  bool has_threads = false, stopped = false;
  std::mutex mutex;
  std::condition_variable job_ended;
  std::array<pool_lane_state, limits_by_lane.size()> lanes;

  /// The oldest job of the owner with the fewest running jobs. On a tie, `last` lets another owner go first.
  static auto next_job(pool_lane_state& lane, const lane_limits& limits, const owner_id& last) {
    auto best = lane.waiting.end();
    std::size_t best_rank = SIZE_MAX;
    for (auto at = lane.waiting.begin(); at != lane.waiting.end() && best_rank != 0; ++at) {
      const auto& owner = at->job.owner;
      const auto running = lane.running_of(owner);
      const auto rank = 2 * running + (owner == last ? 1 : 0);
      if (rank < best_rank && (owner.value.empty() || running < limits.threads_per_owner)) {
        best = at;
        best_rank = rank;
      }
    }
    return best;
  }

  /// Unlocks, and makes sure that an idle thread will look at the waiting jobs. That thread wakes the next one.
  void wake_thread(std::size_t index, std::unique_lock<std::mutex>& lock) {
    auto& lane = lanes.at(index);
    const bool is_needed = !lane.waiting.empty() && !lane.is_waking && !(lane.has_standby && lane.running > 0)
                           && lane.running < limits_by_lane.at(index).threads;
    if (is_needed && lane.threads == lane.running) {
      std::thread{[pool = shared_from_this(), index] { pool->serve(index); }}.detach();
      ++lane.threads;
    }
    lane.is_waking = lane.is_waking || is_needed;
    lock.unlock();
    if (is_needed)
      lane.changed.notify_one();
  }

  void serve(std::size_t index) {
    auto& lane = lanes.at(index);
    owner_id owner;
    const auto& limits = limits_by_lane.at(index);
    bool was_idle = true;
    for (std::unique_lock lock{mutex}; !stopped;) {
      if (was_idle)
        lane.is_waking = false;
      const auto next = next_job(lane, limits, owner);
      const bool has_job = next != lane.waiting.end();
      const bool is_early = has_job && was_idle && lane.running > 0
                            && std::chrono::steady_clock::now() < lane.waiting.front().queued_at + limits.start_delay;
      was_idle = !has_job || is_early;
      if (is_early && !std::exchange(lane.has_standby, true)) {
        lane.changed.wait_for(lock, limits.start_delay);
        lane.has_standby = false;
      } else if (was_idle) {
        lane.changed.wait(lock);
      }
      if (was_idle)
        continue;
      std::list<queued_pool_job> taken;
      taken.splice(taken.end(), lane.waiting, next);
      owner = next->job.owner;
      ++lane.running;
      ++lane.running_by_owner[owner];
      wake_thread(index, lock);
      next->job.cancelled = nullptr;
      next->work->run();
      next->finish();
      taken.clear();
      lock.lock();
      --lane.running;
      if (--lane.running_by_owner[owner] == 0)
        lane.running_by_owner.erase(owner);
      job_ended.notify_all();
    }
  }

  /// Drops the actor's waiting jobs whose callers have gone. Only that actor may ask them.
  void drop_cancelled(pool_lane_state& lane, const caf::scheduled_actor* actor) {
    std::list<queued_pool_job> dropped;
    {
      const std::lock_guard lock{mutex};
      for (auto at = lane.waiting.begin(); at != lane.waiting.end();)
        if (const auto job = at++; job->actor == actor && job->job.cancelled && job->job.cancelled())
          dropped.splice(dropped.end(), lane.waiting, job);
    }
    for (auto& job : dropped) {
      job.work->failure = fail(errc::cancelled, "The caller has gone.");
      job.finish();
    }
  }

  status check_room(const pool_lane_state& lane, const lane_limits& limits, const owner_id& owner) const {
    if (stopped)
      return fail(errc::shutting_down, "The node is stopping.");
    const auto is_own = [&owner](const queued_pool_job& other) { return other.job.owner == owner; };
    const bool full = lane.waiting.size() >= limits.waiting;
    if (full
        || (!owner.value.empty() && lane.waiting.size() >= limits.waiting_per_owner
            && std::cmp_greater_equal(std::ranges::count_if(lane.waiting, is_own), limits.waiting_per_owner)))
      return fail(errc::overloaded, "Too many requests of this kind are waiting. Try again later.",
                  std::string{limits.name}, std::to_string(full ? limits.waiting : limits.waiting_per_owner));
    return {};
  }
};

blocking_pool::blocking_pool(bool threads) : state_{std::make_shared<state>()} {
  state_->has_threads = threads;
}

/// It does not wait for the threads, because a job can hold the last reference to the pool.
blocking_pool::~blocking_pool() {
  const std::lock_guard lock{state_->mutex};
  state_->stopped = true;
  for (auto& lane : state_->lanes)
    lane.changed.notify_all();
}

detail::erased_task blocking_pool::run_erased(caf::scheduled_actor* self, blocking_job job,
                                              detail::erased_callback work) {
  const detail::erased_promise done;
  const auto outcome = std::make_shared<detail::erased_result>();
  submit(
      self, std::move(job),
      [outcome, work = std::make_shared<detail::erased_callback>(std::move(work))] { (*work)(*outcome); },
      [outcome, done](const error& failure) {
        done.settle(outcome->is_set() ? std::move(*outcome) : detail::erased_result{failure});
      });
  return done.get_erased_task();
}

void blocking_pool::submit(caf::scheduled_actor* self, blocking_job job, std::function<void()> work,
                           std::function<void(const error&)> done) {
  const auto index = static_cast<std::size_t>(job.lane);
  auto& lane = state_->lanes.at(index);
  const auto& limits = limits_by_lane.at(index);
  const auto shared = std::make_shared<pool_work>(pool_work{std::move(work)});
  // The handler keeps a copy of `cancelled`, so that its captures are destroyed on the actor too.
  const auto cancelled = std::make_shared<std::function<bool()>>(std::exchange(job.cancelled, {}));
  if (*cancelled)
    job.cancelled = [weak = std::weak_ptr{cancelled}] {
      const auto ask = weak.lock();
      return !ask || (*ask)();
    };
  auto finished = [pool = state_, &lane, self, shared, cancelled, done = std::move(done)] {
    pool->drop_cancelled(lane, self);
    done(shared->failure);
  };
  queued_pool_job queued{std::move(job), self, shared, {self, std::move(finished)}};
  if (!state_->has_threads) {
    shared->run();
    return queued.finish();
  }
  std::unique_lock lock{state_->mutex};
  if (const auto room = state_->check_room(lane, limits, queued.job.owner); !room) {
    shared->failure = room.error();
    return queued.finish();
  }
  lane.waiting.push_back(std::move(queued));
  state_->wake_thread(index, lock);
}

void blocking_pool::stop() {
  std::list<queued_pool_job> refused;
  std::unique_lock lock{state_->mutex};
  state_->stopped = true;
  for (auto& lane : state_->lanes) {
    refused.splice(refused.end(), lane.waiting);
    lane.changed.notify_all();
  }
  state_->job_ended.wait(lock, [this] {
    return std::ranges::all_of(state_->lanes, [](const pool_lane_state& lane) { return lane.running == 0; });
  });
  lock.unlock();
  for (auto& job : refused)
    job.finish();
}

std::vector<blocking_pool::lane_load> blocking_pool::load() const {
  std::vector<lane_load> all;
  const std::lock_guard lock{state_->mutex};
  for (std::size_t i = 0; i < limits_by_lane.size(); ++i) {
    const auto& limits = limits_by_lane.at(i);
    const auto& lane = state_->lanes.at(i);
    all.push_back({limits.name, lane.running, lane.waiting.size(), limits.threads, limits.waiting});
  }
  return all;
}

} // namespace weir
