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
/// The node takes its endpoint for out of sync after five minutes without a head.
constexpr duration max_head_age = std::chrono::minutes{3};

} // namespace

pacer::pacer(filecoin_network& network) : network_{network} {
  network.on_activity([this] { note_activity(); });
  observe_requests([this](const listener&, const http::request& request) {
    if (request.verb != http::method::get && !request.path.ends_with("/rpc/v1"))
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
  const auto target = std::min(next_wakeup().exact, skip_end);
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
