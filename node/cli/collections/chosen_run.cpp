#include "node/cli/collections/chosen_run.hpp"

#include "node/cli/support/run_headline.hpp"

#include <algorithm>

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
}

} // namespace weir::cli
