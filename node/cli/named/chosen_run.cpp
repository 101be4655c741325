#include "node/cli/named/chosen_run.hpp"

#include "messages/types/times.hpp"
#include "node/cli/commands/mistakes.hpp"
#include "node/cli/named/run_headline.hpp"
#include "node/support/wall_clock.hpp"

#include <algorithm>
#include <ctime>

namespace weir::cli {

namespace chosen_runs {

/// In milliseconds. `ended` is 0 for a run that is unfinished.
struct run_times {
  std::int64_t started = 0, ended = 0;
  bool is_thinned = false;
  bool is_ended_by(std::int64_t time) const { return ended != 0 && ended <= time; }
};

std::string local_minute(std::int64_t ms) {
  return local_time_text(ms / 1000, "%F %H:%M %Z");
}

/// Those that wrote to the name's path, newest first.
std::vector<run_times> read_runs(context& c, const resolved_name& name) {
  std::vector<run_times> runs;
  const auto path = name.path.empty() ? "" : name.path + "/";
  const auto take = [&](const json::value& run) {
    if (const auto& folder = run["folder"].text; path.starts_with(folder) || folder.starts_with(path))
      runs.push_back({run["started"].i64().value_or(0), run["ended"].i64().value_or(0), run["thinned"].boolean()});
    return true;
  };
  return name.kind == "collection" && c.node().each(name.route() + "/runs", {}, take) ? runs : std::vector<run_times>{};
}

/// Empty if no run had begun by then.
std::string run_text(const std::vector<run_times>& runs, std::int64_t time) {
  const auto run = std::ranges::find_if(runs, [time](const run_times& each) { return each.started <= time; });
  if (run == runs.end())
    return {};
  return run->is_ended_by(time) ? "the run that ended at " + local_minute(run->ended)
                                : "a part of the run that began at " + local_minute(run->started);
}

/// The last second of the day in the user's time zone.
std::time_t end_of_local_day(const std::string& day) {
  std::tm parts{};
  if (day == "yesterday") {
    const std::time_t now = devnet_clock()().value / 1000;
    ::localtime_r(&now, &parts);
  } else {
    const std::time_t next = parse_utc(day, "%Y-%m-%d").value_or(0) + 86'400;
    ::gmtime_r(&next, &parts);
  }
  parts.tm_hour = parts.tm_min = parts.tm_sec = 0;
  parts.tm_isdst = -1;
  return std::mktime(&parts) - 1;
}

void note_own_day(context& c, const resolved_name& name, const std::vector<run_times>& runs, std::int64_t time) {
  const auto end = end_of_local_day(name.answer["selector"].text);
  const std::int64_t own = (end * 1000) + 999, first = std::min(own, time), last = std::max(own, time);
  const auto is_between = [&](const run_times& run) {
    return run.started <= last && (run.ended == 0 ? run.started : run.ended) > first;
  };
  if (own == time || (!runs.empty() && std::ranges::none_of(runs, is_between)))
    return;
  auto written = local_time_text(end, "%FT%T%z");
  written.insert(written.size() - 2, ":");
  const auto other = run_text(runs, own);
  c.note("note: the date was read in UTC. For the end of your own day" + (other.empty() ? "" : ", with " + other)
         + ", write " + shell_word(name.name + "@" + written + (name.path.empty() ? "" : "/") + name.path));
}

} // namespace chosen_runs

void note_chosen_run(context& c, const resolved_name& name) {
  using namespace chosen_runs;
  if (name.time.empty())
    return;
  const auto time = name.answer["time"].i64().value_or(0);
  if (name.answer.has("run"))
    return c.note(std::string{"note: the "} + (name.answer["selector"].text == "previous" ? "previous" : "newest whole")
                  + " run ended at " + local_minute(time) + ".");
  const auto runs = read_runs(c, name);
  if (const auto chosen = run_text(runs, time); !chosen.empty())
    c.note("note: using " + chosen + ".");
  if (const auto run = std::ranges::find_if(runs, [time](const run_times& each) { return each.started <= time; });
      run != runs.end() && run->is_thinned)
    c.note("warning: the retention rule has removed some versions of that run, so files may be missing.");
  if (name.answer.has("selector"))
    note_own_day(c, name, runs, time);
}

} // namespace weir::cli
