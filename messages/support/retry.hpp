#pragma once
// The delays between the attempts of work that can fail for a while.
#include <chrono>
#include <cstdint>
#include <optional>

namespace weir {

struct retry_policy {
  std::chrono::milliseconds first{100};  ///< the first delay, which doubles after each attempt
  std::chrono::milliseconds max{30'000}; ///< the longest delay
  std::chrono::milliseconds deadline{0}; ///< no attempt starts later than this after the first one; 0 is no limit
  unsigned attempts = 0;                 ///< the most attempts, with the first one; 0 is no limit

  /// The delay after this many failures in a row, without jitter. It suits due times that are stored in records.
  std::chrono::milliseconds delay_after(unsigned failures) const;
};

/// The attempts of one piece of work. Jitter shortens each delay by up to a quarter, so that callers that failed
/// together do not retry together.
class retry_schedule {
public:
  explicit retry_schedule(retry_policy policy = {});
  /// The same seed gives the same delays.
  retry_schedule(retry_policy policy, std::uint64_t seed);

  /// Counts a failure and returns the delay before the next attempt, or nothing when the policy allows no more.
  /// `at_least` is a delay that the other side has asked for.
  std::optional<std::chrono::milliseconds> next(std::chrono::milliseconds at_least = {});
  /// Starts again after a success.
  void reset();
  unsigned failures() const { return failures_; }

private:
  retry_policy policy_;
  std::uint64_t random_;
  unsigned failures_ = 0;
  std::chrono::steady_clock::time_point started_ = std::chrono::steady_clock::now();
};

} // namespace weir
