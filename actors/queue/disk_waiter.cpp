#include "actors/queue/disk_waiter.hpp"

#include "actors/model/contents/disk_wait.hpp"
#include "actors/support/service/ask.hpp"
#include "messages/support/log.hpp"

namespace weir::queue {

task<nothing> disk_waiter::pause(const error& why) {
  if (!is_disk_wait(why) || run_.is_stopping())
    return why;
  if (std::exchange(logged_, why.message) != why.message)
    spdlog::info("Job {} waits. {}", run_.job.name, why.message);
  return delay(run_.self, run_.d.commits.timer, std::chrono::seconds{2});
}

task<object_outcomes> disk_waiter::put(put_small_objects batch) {
  constexpr std::chrono::hours write_timeout{24};
  for (;;) {
    WEIR_AWAIT_RESULT(auto outcomes, ask_actor(run_.self, write_timeout, run_.services.objects, batch));
    if (outcomes)
      co_return std::move(outcomes);
    WEIR_AWAIT_CHECK(pause(outcomes.error()));
  }
}

} // namespace weir::queue
