#pragma once
// The way to the providers for code outside of actors.
#include "messages/actors/fetch.hpp"

#include <atomic>
#include <functional>

namespace weir {

struct provider_link {
  using callback = std::function<void(const result<chunk>&)>;

  static provider_link through(caf::actor_system& system, const fetcher_actor& fetcher,
                               std::shared_ptr<const std::atomic<bool>> stopping = {});

  /// Calls back once, on any thread, with exactly the requested length or an error.
  std::function<void(const fetch_range&, const callback&)> fetch{};
  /// May be null. Soon after it is set, reads end with errc::shutting_down.
  std::shared_ptr<const std::atomic<bool>> stopping{};
};

} // namespace weir
