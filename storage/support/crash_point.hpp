#pragma once
// Named places at which a test can kill the process, as a power cut would:
// nothing is flushed, no destructor runs. Every step with a durable effect
// has one, so that the kill test can stop the node between any two of them.
//
//   WEIR_CRASH_AT=name        dies at the first hit of `name`
//   WEIR_CRASH_AT=name:N      dies at its N-th hit
//   WEIR_CRASH_RANDOM=SEED:P  dies at any hit with a chance of P in 1,000
//
// Each domain declares its names in its crash_points.txt, and the build joins these files into one list. A lint rule
// checks that the declared names are the used ones. With neither variable set a crash point is one load.
#include <atomic>
#include <cstddef>
#include <span>
#include <string_view>

namespace weir {

namespace detail {

extern std::atomic<bool> crash_armed;
void crash_hit(std::size_t index);

} // namespace detail

/// A literal that a crash_points.txt declares.
class crash_name {
public:
  consteval crash_name(const char* name) : name_{name} {}
  /// Its position in `crash_point_names`, or the size of that list.
  std::size_t index() const;

private:
  const char* name_;
};

inline void crash_point(crash_name name) {
  if (detail::crash_armed.load(std::memory_order_relaxed))
    detail::crash_hit(name.index());
}

std::span<const std::string_view> crash_point_names();

/// Exit status of a process that died at a crash point.
inline constexpr int crash_exit_status = 137;

/// Reads the two variables again. They are read at start; only a test that
/// has forked needs this.
void arm_crash_points();

} // namespace weir
