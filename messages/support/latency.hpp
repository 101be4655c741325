#pragma once
// Latency histograms for /metrics. Any thread may record or read one; recording takes no lock.
#include <array>
#include <atomic>
#include <chrono>
#include <cstdint>

namespace weir {

/// Upper bounds of the buckets, in seconds.
inline constexpr std::array latency_bounds{0.0001, 0.00025, 0.001, 0.0025, 0.01, 0.025,
                                           0.1,    0.25,    1.0,   2.5,    10.0, 60.0};

class latency_histogram {
public:
  using clock = std::chrono::steady_clock;

  struct totals {
    std::array<std::uint64_t, latency_bounds.size()> at_most{}; ///< cumulative counts, one for each bound
    std::uint64_t count = 0;
    double seconds = 0; ///< sum of all observations
  };

  void observe(clock::duration elapsed);
  void observe_since(clock::time_point start) { observe(clock::now() - start); }
  totals snapshot() const;

private:
  std::array<std::atomic<std::uint64_t>, latency_bounds.size() + 1> counts_{}; ///< the last one is unbounded
  std::atomic<clock::rep> ticks_{0};
};

/// Writes of the record journal in this process, including their sync.
latency_histogram& journal_latency();

} // namespace weir
