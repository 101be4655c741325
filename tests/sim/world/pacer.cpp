#include "tests/sim/world/pacer.hpp"

#include "tests/sim/network/connection.hpp"

namespace weir::sim {

namespace {

constexpr duration min_skip = std::chrono::seconds{30};
/// Longer than finality, and short enough that the gateway, which looks back 2,000 epochs, has the last head.
constexpr duration max_skip = std::chrono::hours{9};
/// Each skip is this many times the idle time so far. Retries that follow some work are over after `settling_time`.
constexpr int skip_growth = 5;
constexpr duration settling_time = std::chrono::minutes{15};
/// Short timers fire exactly for this long after a request. Some of them repeat for as long as a fault lasts.
constexpr duration short_timer_time = std::chrono::seconds{40};
/// The node takes its endpoint for out of sync after five minutes without a head.
constexpr duration max_head_age = std::chrono::minutes{3};

} // namespace

pacer::pacer(filecoin_network& network) : network_{network} {
  network.on_activity([this] { note_activity(); });
  observe_requests([this](const listener& server, const http::request& request) {
    last_request_ = now();
    if (request.verb == http::method::get || request.path.ends_with("/rpc/v1"))
      return;
    // A request that is repeated for as long as a fault lasts must not keep the skips short.
    auto& last = last_writes_.try_emplace(std::to_string(server.port) + request.path, -2 * max_skip).first->second;
    if (now() - std::exchange(last, now()) > max_skip + settling_time)
      note_activity();
  });
  detach(start_thread([this] {
    for (;;)
      advance();
  }));
}

void pacer::advance() {
  wait_until_idle();
  const auto idle_time = now() - last_activity_;
  const auto skip = idle_time > settling_time ? max_skip : std::max(min_skip, skip_growth * idle_time);
  const auto skip_end = std::max(now() + min_skip, std::min(now() + skip, network_.next_due()));
  const auto next = next_wakeup();
  const bool is_busy = now() - last_request_ < short_timer_time || idle_time < short_timer_time;
  const auto target = std::min(is_busy ? next.soon : next.exact, skip_end);
  const bool is_skip = target - now() >= wakeup::short_timer;
  if (is_skip)
    at_rest();
  // The head comes before the timers that were skipped, or they would see an endpoint that lags.
  hold_timers(true);
  move_clock_to(target);
  if (is_skip || now() - network_.head_time() > std::min(max_head_age, skip)) {
    network_.make_tipset();
    wait_until_idle();
  }
  hold_timers(false);
}

} // namespace weir::sim
