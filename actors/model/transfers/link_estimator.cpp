#include "actors/model/transfers/link_estimator.hpp"

#include <algorithm>
#include <utility>

namespace weir {

namespace {

constexpr std::chrono::seconds link_warm_up_time{3}, link_sample_time{10};
/// A longer time without a byte is a stall or an outage, which says nothing about the link's rate.
constexpr std::chrono::seconds link_max_silence{20};
/// A link that was found full is tried again after this long.
constexpr std::chrono::hours link_probe_interval{24};

} // namespace

std::uint64_t link_estimator::planning_rate() const {
  if (measured_ == 0)
    return limit_ != 0 ? std::min(limit_, assumed_rate) : assumed_rate;
  return limit_ != 0 ? std::min(limit_, measured_) : measured_;
}

bool link_estimator::is_full(std::uint64_t rate) const {
  const auto reaches = [rate](std::uint64_t most) { return most != 0 && rate >= most - most / 10; };
  return reaches(limit_) || reaches(full_rate_);
}

void link_estimator::on_transfer_finished(std::uint64_t rate) {
  if (measured_ != 0)
    measured_ = std::max(measured_, rate);
  if (width_ > 1 && std::exchange(may_narrow_, false))
    --width_;
}

void link_estimator::observe(const link_observation& seen) {
  const bool was_silent = seen.time - moved_.time > link_max_silence, has_moved = seen.sent != moved_.sent;
  if (has_moved)
    moved_ = seen;
  if (seen.moving == 0 || was_silent || std::min(seen.moving, width_) != std::min(window_.moving, width_)) {
    window_ = seen;
    is_warm_ = false;
    return;
  }
  window_.moving = std::min(window_.moving, seen.moving);
  const auto elapsed = seen.time - window_.time;
  if (!has_moved || elapsed < (is_warm_ ? link_sample_time : link_warm_up_time))
    return;
  if (is_warm_)
    on_sample((seen.sent - window_.sent) * 1000 / static_cast<std::uint64_t>(elapsed.count()), seen);
  window_ = seen;
  is_warm_ = true;
}

void link_estimator::on_sample(std::uint64_t rate, const link_observation& seen) {
  // The link can do at least what was seen, so the estimate rises at once and falls slowly. Short transfers spend
  // their time on round trips, and transfers at the limit say nothing about the link beyond it.
  const bool is_at_limit = limit_ != 0 && rate >= limit_ - limit_ / 10;
  if (is_at_limit)
    measured_ = std::max(measured_ != 0 ? measured_ : assumed_rate, limit_);
  else if (seen.has_long || rate > planning_rate())
    measured_ = std::max({rate, measured_ - measured_ / 10 + rate / 10, min_rate});
  if (rate > full_rate_ + full_rate_ / 4 || seen.time - full_at_ > link_probe_interval)
    full_rate_ = 0;
  if (seen.moving < width_) {
    if (is_probing() && seen.moving + 1 == width_)
      rate_before_probe_ = rate;
    return;
  }
  if (const auto before = std::exchange(rate_before_probe_, std::nullopt);
      before && rate < *before + *before / (2 * (width_ - 1))) { // it gained less than half of a transfer's share
    --width_;
    full_rate_ = std::max(rate, *before);
    full_at_ = seen.time;
    measured_ = is_at_limit ? measured_ : std::max(full_rate_, min_rate);
  } else if (seen.has_waiting && seen.has_long && window_.moving < max_width && !is_full(rate)) {
    rate_before_probe_ = rate;
    width_ = window_.moving + 1;
  }
  may_narrow_ = !is_probing() && window_.moving == width_ && is_full(rate);
}

} // namespace weir
