// weir_sim: runs each seed in a process of its own, and reports on the batch. See docs/internals/simulator.md.
#include "actors/support/release_permit.hpp"
#include "tests/sim/simulation.hpp"
#include "tests/sim/system/trace.hpp"

#include <array>
#include <charconv>
#include <cstdio>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include <fcntl.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

namespace weir::sim {

namespace {

constexpr const char* usage = R"(usage: ./dev sim SEED|FIRST-LAST... [OPTION...]
  --days N     the days that the node runs for each seed (default: 182)
  --show WHAT  print the story, the events or the traffic as they happen
  --vaults     simulate a home with two vaults, without a network for two seeds in three
  --twice      run each seed twice, and fail if the digests differ
  --reasons    fail if the release gate never gave one of its reasons (default for 24 seeds or more)
  --keep       keep each seed's folder in /dev/shm
)";
constexpr std::size_t seeds_that_reach_each_reason = 24;
constexpr std::array reason_names{"unwanted", "expired", "replaced", "redundant", "early", "forced"};
static_assert(reason_names.size() == std::to_underlying(release_reason::forced) + 1);

struct batch_options {
  std::vector<std::uint64_t> seeds;
  int days = 182;
  std::optional<trace_level> shown;
  bool runs_twice = false, needs_reasons = false, keeps_folders = false, has_vaults = false;
};

/// In memory that a seed's process shares with the batch's.
struct seed_report {
  std::array<std::uint64_t, reason_names.size()> permits{};
  std::array<char, 17> digest{};
};

template <class Number>
bool read_number(std::string_view text, Number& into) {
  const auto *first = std::to_address(text.begin()), *end = first + text.size();
  return !text.empty() && std::from_chars(first, end, into) == std::from_chars_result{end, std::errc{}};
}

bool read_seeds(std::string_view text, std::vector<std::uint64_t>& into) {
  constexpr std::uint64_t max_range = 1'000'000;
  std::uint64_t first = 0, last = 0;
  const auto dash = text.find('-');
  if (!read_number(text.substr(0, dash), first) || !read_number(text.substr(dash + 1), last) || last < first
      || last - first >= max_range)
    return false;
  for (std::uint64_t i = 0; i <= last - first; ++i)
    into.push_back(first + i);
  return true;
}

std::optional<batch_options> read_options(std::span<char*> words) {
  batch_options options;
  for (std::size_t i = 0; i < words.size(); ++i) {
    const std::string_view word = words[i], next = i + 1 < words.size() ? words[i + 1] : "";
    if (word == "--twice") {
      options.runs_twice = true;
    } else if (word == "--reasons") {
      options.needs_reasons = true;
    } else if (word == "--vaults") {
      options.has_vaults = true;
    } else if (word == "--keep") {
      options.keeps_folders = true;
    } else if (word == "--days" && read_number(next, options.days) && options.days > 0) {
      ++i;
    } else if (word == "--show" && (next == "story" || next == "events" || next == "traffic")) {
      options.shown = next == "story"    ? trace_level::story
                      : next == "events" ? trace_level::events
                                         : trace_level::traffic;
      ++i;
    } else if (!read_seeds(word, options.seeds)) {
      std::fprintf(stderr, "weir_sim: not a seed, a range, or an option with a valid value: %s\n", words[i]);
      return std::nullopt;
    }
  }
  options.needs_reasons =
      options.needs_reasons || (options.seeds.size() >= seeds_that_reach_each_reason && !options.has_vaults);
  return options.seeds.empty() ? std::nullopt : std::optional{options};
}

[[noreturn]] void run_seed(std::uint64_t seed, const batch_options& options, const std::filesystem::path& folder,
                           seed_report& report) {
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  ::clearenv();
  ::setenv("TZ", "UTC", 1);
  ::setenv("TMPDIR", folder.c_str(), 1);
  ::dup2(::open("/dev/null", O_RDONLY), STDIN_FILENO); // the commands must not find a terminal
  begin_trace(seed, options.shown.has_value(), options.shown.value_or(trace_level::story));
  const auto plan = simulate(seed, options.days, options.has_vaults, folder);
  for (std::size_t i = 0; i < report.permits.size(); ++i)
    report.permits[i] += permits_issued(static_cast<release_reason>(i));
  trace_digest().copy(report.digest.data(), report.digest.size() - 1);
  std::printf("seed %s passed %d days (%s), digest %s\n", std::to_string(seed).c_str(), options.days, plan.c_str(),
              report.digest.data());
  std::fflush(stdout);
  ::_exit(0);
}

/// The folder's path gets into the node's records, so it must be the same in every run of the seed. A second run at the
/// same time waits for the first.
bool passes(std::uint64_t seed, const batch_options& options, seed_report& report) {
  const std::filesystem::path folder = "/dev/shm/weir-sim-" + std::to_string(seed);
  int lock = -1;
  do {
    ::close(lock);
    std::filesystem::create_directory(folder);
    lock = ::open(folder.c_str(), O_RDONLY | O_DIRECTORY);
    ::flock(lock, LOCK_EX);
  } while (!std::filesystem::exists("/proc/self/fd/" + std::to_string(lock) + "/../" + folder.filename().string()));
  std::filesystem::remove_all(folder / "run");
  std::filesystem::create_directory(folder / "run");
  std::fflush(stdout);
  const auto child = ::fork();
  if (child == 0)
    run_seed(seed, options, folder / "run", report);
  int status = -1;
  ::waitpid(child, &status, 0);
  if (WIFSIGNALED(status))
    std::printf("seed %s FAILED with signal %d. Replay it with --show events.\n", std::to_string(seed).c_str(),
                WTERMSIG(status));
  if (!options.keeps_folders)
    std::filesystem::remove_all(folder);
  ::close(lock);
  return status == 0;
}

bool replays(std::uint64_t seed, const batch_options& options, seed_report& report) {
  const auto first = report.digest;
  if (passes(seed, options, report) && report.digest == first)
    return true;
  std::printf("seed %s FAILED to replay\n", std::to_string(seed).c_str());
  return false;
}

/// Standard error gets what differs between two runs, so that their standard outputs are equal.
void print_speed(const batch_options& options) {
  rusage used{};
  ::getrusage(RUSAGE_CHILDREN, &used);
  const auto seconds = static_cast<double>(used.ru_utime.tv_sec + used.ru_stime.tv_sec)
                       + static_cast<double>(used.ru_utime.tv_usec + used.ru_stime.tv_usec) / 1e6;
  const auto years = static_cast<double>(options.seeds.size()) * (options.runs_twice ? 2 : 1) * options.days / 365;
  std::fflush(stdout);
  std::fprintf(stderr, "%.1f CPU seconds, %.2f simulated years in a CPU minute\n", seconds, years * 60 / seconds);
}

int run_batch(const batch_options& options) {
  auto& report = *new (::mmap(nullptr, sizeof(seed_report), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0))
                     seed_report;
  std::string failed, unreached, counts;
  std::uint64_t digest = 0;
  for (const auto seed : options.seeds) {
    if (!passes(seed, options, report) || (options.runs_twice && !replays(seed, options, report)))
      failed += " " + std::to_string(seed);
    digest = digest * 31 + std::strtoull(report.digest.data(), nullptr, 16);
  }
  if (options.seeds.size() == 1 && !options.needs_reasons)
    return failed.empty() ? 0 : 1;
  for (std::size_t i = 0; i < reason_names.size(); ++i) {
    counts.append(" ").append(reason_names[i]).append(" ").append(std::to_string(report.permits[i]));
    if (report.permits[i] == 0 && options.needs_reasons)
      unreached.append(" ").append(reason_names[i]);
  }
  const bool has_passed = failed.empty() && unreached.empty();
  if (failed.empty())
    print_speed(options);
  std::printf("The gate's permits:%s\n", counts.c_str());
  if (!unreached.empty())
    std::printf("FAILED: no seed reached these reasons of the gate:%s\n", unreached.c_str());
  if (failed.empty())
    failed = unreached.empty() ? " none" : " the reasons";
  std::printf("%zu seeds, failed:%s, digest %016llx\n", options.seeds.size(), failed.c_str(),
              static_cast<unsigned long long>(digest));
  return has_passed ? 0 : 1;
}

} // namespace

} // namespace weir::sim

int main(int count, char** words) { // NOLINT(bugprone-exception-escape): an exception should end a test
  std::setvbuf(stdout, nullptr, _IOLBF, 0);
  if (count == 2 && std::string_view{words[1]} == "--help")
    return std::fputs(weir::sim::usage, stdout) < 0 ? 1 : 0;
  const auto options = weir::sim::read_options({words + 1, words + count});
  if (!options) {
    std::fputs(weir::sim::usage, stderr);
    return 2;
  }
  return weir::sim::run_batch(*options);
}
