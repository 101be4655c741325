#pragma once
// Measures the node's link, and finds the number of transfers that fills it. A slow provider and a slow link look the
// same, so it tries one more transfer and keeps that width only if the total rate rises.
#include <chrono>
#include <cstdint>
#include <optional>

namespace weir {

struct link_observation {
  std::chrono::milliseconds time{};
  std::uint64_t sent = 0; ///< by all transfers so far
  std::size_t moving = 0; ///< the transfers that are sending
  bool has_long = false;  ///< one of them is long enough to reach its full rate
  bool has_waiting = false;
};

class link_estimator {
public:
  /// Bytes a second that are assumed until a transfer has been measured: 20 Mbit/s.
  static constexpr std::uint64_t assumed_rate = 2'500'000;
  /// A lower measurement is raised to this, so that one crawling provider cannot hold up all new deals.
  static constexpr std::uint64_t min_rate = 125'000;
  static constexpr std::size_t max_width = 16;

  /// `limit` is the upload limit and `measured` the result of an earlier run. Both are 0 if there is none.
  link_estimator(std::uint64_t limit, std::uint64_t measured) : limit_{limit}, measured_{measured} {}

  void observe(const link_observation& seen);
  /// Has a full link try one transfer fewer, because the providers may be faster than those that set the width.
  /// `rate` is the least that the transfer has reached, or 0. It corrects an estimate that is too low, because on a
  /// link that has become fast no transfer may last for a sample.
  void on_transfer_finished(std::uint64_t rate);

  /// How many transfers may hold the link.
  std::size_t width() const { return width_; }
  /// Whether the last unit of `width` is on trial.
  bool is_probing() const { return rate_before_probe_.has_value(); }
  /// What the link can do, in bytes a second; 0 until it has been measured.
  std::uint64_t measured_rate() const { return measured_; }
  /// The measured or assumed rate, within the limit.
  std::uint64_t planning_rate() const;

private:
  void on_sample(std::uint64_t rate, const link_observation& seen);
  bool is_full(std::uint64_t rate) const;

  std::uint64_t limit_, measured_;
  std::size_t width_ = 1;
  std::optional<std::uint64_t> rate_before_probe_;
  std::uint64_t full_rate_ = 0; ///< at which one more transfer gained nothing; 0: not known
  std::chrono::milliseconds full_at_{};

  link_observation window_; ///< its start, with the lowest `moving` since then
  link_observation moved_;  ///< the last in which the count had risen
  bool is_warm_ = false;    ///< the window began after the sockets' buffers had filled
  bool may_narrow_ = false; ///< the last sample filled the link with exactly the width
};

} // namespace weir
