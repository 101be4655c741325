#pragma once
// A system call on a share whose server is off may never return, and cannot be interrupted. So it runs on a thread of
// its own, which the caller can leave behind.
#include "messages/types/result.hpp"

#include <atomic>
#include <chrono>
#include <functional>
#include <memory>
#include <string>

namespace weir::vaults {

/// The calls on one place. Thread-safe.
class timed_calls {
public:
  static constexpr std::chrono::milliseconds default_limit = std::chrono::minutes{1};

  timed_calls(std::string place, std::shared_ptr<const std::atomic<bool>> stopping)
      : place_{std::move(place)}, stopping_{std::move(stopping)} {}

  /// `work` returns a `status` or a `result`, and must own all that it uses. errc::unreachable after `limit`, and then
  /// at once until that call has returned. errc::cancelled if the node stops.
  template <class Work>
  auto run(Work work, std::chrono::milliseconds limit = default_limit) const -> decltype(work()) {
    const auto outcome = std::make_shared<decltype(work())>(fail(errc::cancelled, ""));
    WEIR_CHECK(await([outcome, work = std::move(work)] { *outcome = work(); }, limit));
    return std::move(*outcome);
  }

private:
  status await(std::function<void()> work, std::chrono::milliseconds limit) const;

  std::string place_;
  std::shared_ptr<const std::atomic<bool>> stopping_;
  std::shared_ptr<std::atomic<unsigned>> abandoned_ = std::make_shared<std::atomic<unsigned>>(0);
};

} // namespace weir::vaults
