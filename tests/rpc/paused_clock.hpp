#pragma once
// Stops the clock of a node in this process, so that a token cannot expire before the test has used it.
#include "node/support/wall_clock.hpp"

namespace weir::test {

/// `wall_clock()` stands still from construction until `resume` or destruction.
class paused_clock {
public:
  paused_clock();
  ~paused_clock() { resume(); }
  paused_clock(const paused_clock&) = delete;
  paused_clock& operator=(const paused_clock&) = delete;

  /// A time, in Unix milliseconds, that passes as soon as the clock resumes.
  std::int64_t next_ms() const { return paused_at_.value + 1; }
  void resume();

private:
  unix_ms paused_at_ = wall_clock();
};

} // namespace weir::test
