#include "tests/sim/system/trace.hpp"

#include "tests/sim/system/threads.hpp"

#include <cstdio>
#include <deque>
#include <vector>

#include <unistd.h>

namespace weir::sim {

namespace {

constexpr std::size_t printed_events = 60, max_line_size = 700;
constexpr std::uint64_t fnv_prime = 0x100'0000'01b3;

struct trace_state {
  std::uint64_t seed = 0, hash = 0;
  bool is_live = false;
  trace_level shown = trace_level::story;
  std::vector<std::string> story;
  std::deque<std::string> latest;
} run_trace;

std::string with_time(std::string_view line) {
  const long long seconds = std::chrono::duration_cast<std::chrono::seconds>(now()).count();
  std::string text(32, '\0');
  text.resize(
      static_cast<std::size_t>(std::snprintf(text.data(), text.size(), "day %3lld %02lld:%02lld:%02lld ",
                                             seconds / 86400, seconds / 3600 % 24, seconds / 60 % 60, seconds % 60)));
  return text.append(line.substr(0, max_line_size));
}

template <class Lines>
void print_lines(const char* title, const Lines& lines) {
  std::printf("%s\n", title);
  for (const auto& line : lines)
    std::printf("  %s\n", line.c_str());
}

} // namespace

void begin_trace(std::uint64_t seed, bool is_live, trace_level shown) {
  run_trace = {.seed = seed, .hash = seed, .is_live = is_live, .shown = shown};
}

void trace(trace_level level, std::string_view line) {
  for (const char c : line)
    run_trace.hash = (run_trace.hash ^ static_cast<unsigned char>(c)) * fnv_prime;
  if (run_trace.is_live && level <= run_trace.shown)
    std::printf("%s\n", with_time(line).c_str());
  if (level == trace_level::story)
    run_trace.story.push_back(with_time(line));
  if (level == trace_level::traffic)
    return;
  run_trace.latest.push_back(with_time(line));
  if (run_trace.latest.size() > printed_events)
    run_trace.latest.pop_front();
}

std::string trace_digest() {
  std::string text(17, '\0');
  std::snprintf(text.data(), text.size(), "%016llx",
                static_cast<unsigned long long>(dice{run_trace.hash ^ schedule_hash()}.next()));
  text.pop_back();
  return text;
}

void fail_run(std::string_view rule, std::string_view what) {
  if (!run_trace.is_live) {
    print_lines("The faults and actions:", run_trace.story);
    print_lines("The latest events:", run_trace.latest);
  }
  const auto text = with_time({}).append(what) + "\nseed " + std::to_string(run_trace.seed) + " FAILED the rule \""
                    + std::string{rule} + "\", digest " + trace_digest();
  std::printf("%s\n", text.c_str());
  std::fflush(stdout);
  ::_exit(1);
}

} // namespace weir::sim
