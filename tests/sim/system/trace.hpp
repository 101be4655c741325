#pragma once
// What has happened in a run, as lines of text: the user's actions, the faults, the node's events and its log.
#include <cstdint>
#include <string>
#include <string_view>

namespace weir::sim {

enum class trace_level : std::uint8_t {
  story,   ///< faults and the user's unusual actions; a failure prints all of them
  events,  ///< a failure prints the latest
  traffic, ///< each HTTP request and each move of the clock
};

/// The lines up to `shown` are printed as they happen, if `is_live`.
void begin_trace(std::uint64_t seed, bool is_live, trace_level shown);
/// The line is part of the digest at every level.
void trace(trace_level level, std::string_view line);
/// Sixteen hexadecimal digits, from all lines and from the order in which threads and actors ran.
std::string trace_digest();

/// Prints the seed, the rule, the events that led here and the digest, and ends the process with status 1.
[[noreturn]] void fail_run(std::string_view rule, std::string_view what);

} // namespace weir::sim
