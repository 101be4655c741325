#include "messages/support/retry.hpp"

#include <algorithm>

namespace weir {

using std::chrono::milliseconds;
using std::chrono::steady_clock;

milliseconds retry_policy::delay_after(unsigned failures) const {
  auto delay = first;
  for (unsigned i = 1; i < failures && delay.count() > 0 && delay < max; ++i)
    delay *= 2;
  return std::min(delay, max);
}

retry_schedule::retry_schedule(retry_policy policy)
    : retry_schedule{policy, static_cast<std::uint64_t>(steady_clock::now().time_since_epoch().count())} {}

retry_schedule::retry_schedule(retry_policy policy, std::uint64_t seed) : policy_{policy}, random_{seed} {}

std::optional<milliseconds> retry_schedule::next(milliseconds at_least) {
  ++failures_;
  if (policy_.attempts != 0 && failures_ >= policy_.attempts)
    return std::nullopt;
  random_ = random_ * 6364136223846793005U + 1442695040888963407U; // Knuth's generator, whose high bits are good
  const auto full = policy_.delay_after(failures_);
  const auto delay = std::max(at_least, full - full * static_cast<std::int64_t>(random_ >> 56U) / 1024);
  if (policy_.deadline.count() != 0 && steady_clock::now() - started_ + delay > policy_.deadline)
    return std::nullopt;
  return delay;
}

void retry_schedule::reset() {
  failures_ = 0;
  started_ = steady_clock::now();
}

} // namespace weir
