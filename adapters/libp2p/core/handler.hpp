#pragma once
// The completion callback of every asynchronous libp2p operation.
#include "messages/types/result.hpp"

#include <chrono>
#include <functional>

namespace weir::libp2p {

using milliseconds = std::chrono::milliseconds;

/// Called exactly once, on the host's loop thread, and never from inside the call that took it. It must not block.
template <class T>
using handler = std::function<void(result<T>)>;

inline error shutdown_error() {
  return fail(errc::shutting_down, "The libp2p host is stopping.");
}

} // namespace weir::libp2p
