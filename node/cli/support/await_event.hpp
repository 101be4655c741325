#pragma once
// Waiting for the events of a cluster.
#include "node/cli/client.hpp"

#include <algorithm>

namespace weir::cli {

/// A user does not see the events of members, and the deletion of a released copy has none. So a command that has
/// waited this long reads the state again.
inline constexpr std::chrono::milliseconds max_event_wait{30'000};

/// Waits for an event after the revision that `filter` names as `from`, and for which `ends_wait` is true. It also
/// succeeds when the time is over or the node ends the stream.
inline status await_event(client& node, const query& filter, std::chrono::milliseconds timeout,
                          const std::function<bool(const json::value&)>& ends_wait) {
  auto goes_on = [&](const std::string& kind, const std::string& data) {
    return kind != "transaction" || std::ranges::none_of(json::parse(data).value_or({})["events"].items, ends_wait);
  };
  const auto ended = node.watch("/watch" + query_text(filter), goes_on, {}, timeout);
  return ended || ended.error().code == errc::timeout ? status{} : ended;
}

} // namespace weir::cli
