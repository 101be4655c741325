#pragma once
// The threads that run blocking work for actors and loops. Each lane has its own limits, so one kind of work cannot
// delay another. Within a lane, the owner with the fewest running jobs goes next.
#include "actors/support/service/task.hpp"
#include "messages/types/ids.hpp"

#include <caf/fwd.hpp>

namespace weir {

/// The limits are in blocking_pool.cpp.
enum class pool_lane : std::uint8_t {
  read,     ///< scans of the newest records
  history,  ///< reads of past revisions
  file,     ///< short work on files and blocks
  password, ///< hashing, which takes much memory
  transfer, ///< long work, such as a fetch or a copy. It must end soon after `domain::stopping` is set.
  download, ///< reads one part of a download from the local disk
};

struct blocking_job {
  pool_lane lane = pool_lane::file;
  owner_id owner{};                  ///< empty for the node's own work, which may fill the lane
  std::function<bool()> cancelled{}; ///< called on the actor; a waiting job whose caller has gone is dropped
};

class blocking_pool {
public:
  /// Without threads, work runs inside `run`, for deterministic tests.
  explicit blocking_pool(bool threads = false);
  blocking_pool(const blocking_pool&) = delete;
  blocking_pool& operator=(const blocking_pool&) = delete;
  ~blocking_pool();

  /// Runs `work`, which returns a result or a status, and ends the task in a later turn of `self`. `work` must capture
  /// by value, because it can outlive the actor. errc::overloaded when too many jobs wait.
  template <class Work>
  auto run(caf::scheduled_actor* self, blocking_job job, Work work) {
    using value = task_value<std::invoke_result_t<Work&>>;
    const auto call = [](void* function, detail::erased_result& outcome) {
      if constexpr (std::is_same_v<std::invoke_result_t<Work&>, status>)
        outcome = detail::task_outcome<value>(to_result((*static_cast<Work*>(function))()));
      else
        outcome = detail::task_outcome<value>((*static_cast<Work*>(function))());
    };
    return task<value>{run_erased(self, std::move(job), {new Work(std::move(work)), call})};
  }

  /// Refuses the jobs that wait and all later ones with errc::shutting_down, and waits for those that run.
  void stop();

  struct lane_load {
    std::string_view name;
    std::size_t running = 0, waiting = 0, max_running = 0, max_waiting = 0;
  };
  std::vector<lane_load> load() const;

private:
  struct state;
  detail::erased_task run_erased(caf::scheduled_actor* self, blocking_job job, detail::erased_callback work);
  /// `done` gets the reason why the work has not run, or not to its end.
  void submit(caf::scheduled_actor* self, blocking_job job, std::function<void()> work,
              std::function<void(const error&)> done);

  std::shared_ptr<state> state_;
};

} // namespace weir
