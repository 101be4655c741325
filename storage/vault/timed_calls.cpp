#include "storage/vault/timed_calls.hpp"

#include <condition_variable>
#include <mutex>
#include <thread>

namespace weir::vaults {

status timed_calls::await(std::function<void()> work, std::chrono::milliseconds limit) const {
  constexpr std::chrono::milliseconds step{250}; // the flag `stopping` wakes nobody
  struct call_state {
    std::mutex mutex;
    std::condition_variable ended;
    bool has_ended = false, is_abandoned = false;
  };
  const auto no_answer = [this] { return fail(errc::unreachable, place_ + " does not answer.", place_); };
  if (*abandoned_ != 0)
    return no_answer();
  const auto call = std::make_shared<call_state>();
  std::thread{[call, abandoned = abandoned_, work = std::move(work)] {
    work();
    const std::lock_guard lock{call->mutex};
    call->has_ended = true;
    *abandoned -= call->is_abandoned ? 1 : 0;
    call->ended.notify_one();
  }}.detach();

  std::unique_lock lock{call->mutex};
  for (const auto end = std::chrono::steady_clock::now() + limit; !call->has_ended;) {
    call->ended.wait_until(lock, std::min(end, std::chrono::steady_clock::now() + step));
    const bool stops = stopping_ && *stopping_;
    if (call->has_ended || (!stops && std::chrono::steady_clock::now() < end))
      continue;
    call->is_abandoned = true;
    ++*abandoned_;
    return stops ? fail(errc::cancelled, "The node is stopping.") : no_answer();
  }
  return {};
}

} // namespace weir::vaults
