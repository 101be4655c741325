#pragma once
// The phi-accrual failure detector (Hayashibara et al., 2004) for one member. Phi is -log10 of the probability that a
// heartbeat arrives even later than now, if the intervals are normally distributed.
#include <algorithm>
#include <chrono>
#include <cmath>
#include <deque>

namespace weir::cluster {

class phi_detector {
public:
  using duration = std::chrono::duration<double, std::milli>;
  static constexpr double threshold = 8;

  /// `expected` is the interval that the member has announced. Start a new detector when the member restarts.
  explicit phi_detector(duration expected = duration{1000}) : expected_{expected.count()}, intervals_{expected_} {}

  /// An interval that was long enough to be a failure is left out, or each outage would delay the next detection.
  void add(duration interval) {
    if (phi(interval) >= threshold)
      return;
    intervals_.push_back(interval.count());
    if (intervals_.size() > window)
      intervals_.pop_front();
  }

  double phi(duration silence) const {
    double sum = 0, squares = 0;
    for (const auto interval : intervals_) {
      sum += interval;
      squares += interval * interval;
    }
    const auto count = static_cast<double>(intervals_.size());
    const auto mean = sum / count;
    // One heartbeat may be lost, and a very regular member gets no hair trigger.
    const auto deviation = std::max({std::sqrt(std::max(0.0, squares / count - mean * mean)), expected_ / 4, 50.0});
    const auto later = std::erfc((silence.count() - mean - expected_) / deviation / std::sqrt(2.0)) / 2;
    return std::max(0.0, -std::log10(std::max(later, 1e-99)));
  }

private:
  static constexpr std::size_t window = 100;
  double expected_;
  std::deque<double> intervals_;
};

} // namespace weir::cluster
