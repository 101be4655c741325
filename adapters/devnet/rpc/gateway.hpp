#pragma once
// The limits of a public Lotus gateway, for the devnet's clients. Its own providers are not subject to them.
#include "adapters/loop/uv_loop.hpp"
#include "messages/types/ids.hpp"

#include <algorithm>
#include <cmath>

namespace weir::devnet::rpc {

struct gateway_limits {
  bool on = false;
  std::uint64_t calls_per_minute = 100; ///< Glif without a key; 0: no limit
  epoch_delta look_back = 2000;         ///< for events and tipsets, as at Glif
  epoch_delta event_range = 360;        ///< widest range of one request for events
  epoch_delta message_look_back = 20;   ///< for StateSearchMsg
  epoch_delta finalized_depth = 0;      ///< of the Ethereum tag `finalized`; 0: the chain's finality
};

/// A token bucket that holds one minute of calls. The devnet's epochs can be much shorter than real ones, so each new
/// epoch refills as much as 30 seconds do.
class call_allowance {
public:
  /// Takes one call and returns 0, or returns the seconds to wait for Retry-After.
  std::uint64_t take(std::uint64_t per_minute, loop::milliseconds now, epoch head) {
    auto rate = static_cast<double>(per_minute) / 60;
    auto seconds = std::chrono::duration<double>{now - counted_at_}.count()
                   + static_cast<double>(std::max<epoch_delta>(0, head - counted_head_) * epoch_seconds);
    used_ = std::clamp(used_ - seconds * rate, 0.0, static_cast<double>(per_minute));
    counted_at_ = now;
    counted_head_ = head;
    auto missing = used_ + 1 - static_cast<double>(per_minute);
    if (missing > 0)
      return static_cast<std::uint64_t>(std::ceil(missing / rate));
    used_ += 1;
    return 0;
  }

private:
  double used_ = 0;
  loop::milliseconds counted_at_{0};
  epoch counted_head_{0};
};

} // namespace weir::devnet::rpc
