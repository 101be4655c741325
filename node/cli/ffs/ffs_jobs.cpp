// ffs jobs, job, cancel, watch: what the jobs of an instance do.
#include "node/cli/ffs/ffs_shared.hpp"

#include <ostream>
#include <set>

namespace weir::cli {

namespace {

bool is_final(const std::string& state) {
  return state == "done" || state == "failed" || state == "cancelled";
}

std::string wait_of(const json::value& job) {
  return job["state"].text == "in_progress" ? job["err"]["message"].text : "";
}

int tell_end(context& c, const json::value& job) {
  c.print(job, fill(job["err"]["message"].text.empty() ? "{state}" : "{state}: {err.message}", job));
  return job["state"].text == "done" ? 0 : 1;
}

/// The log of a job for people, each line once, whichever way it comes.
class job_log {
public:
  explicit job_log(context& c) : c_{c} {}

  void tell(const json::value& line) {
    if (c_.json() || !told_.emplace(line["time"].string(), line["number"].string()).second)
      return;
    c_.line(fill("{time:time}  {message}", line));
    c_.out() << std::flush;
  }

private:
  context& c_;
  std::set<std::pair<std::string, std::string>> told_;
};

/// Of all instances one after the other; those without an open job are asked only for jobs that are over.
result<std::vector<list_source>> job_lists(context& c, const query& q) {
  if (!c.given().has("all"))
    return std::vector<list_source>{{instance_path(c) + "/jobs", q}};
  const auto state = c.given().get("state");
  const bool open_only = state == "queued" || state == "in_progress";
  std::vector<list_source> out;
  WEIR_CHECK(c.node().each("/ffs/instances", {}, [&](const json::value& i) {
    if (!open_only || i["openJobs"].u64() != 0)
      out.push_back({"/ffs/instances/" + coded(i["id"].text) + "/jobs", q});
    return true;
  }));
  return out;
}

result<int> jobs(context& c, const api_request& request) {
  WEIR_TRY(auto lists, job_lists(c, request.parameters));
  return list_all(
      c, lists,
      {{"JOB", "{id}"},
       {"STATE", "{state}"},
       {"STEP", "{step}"},
       {"CID", "{cid}"},
       {"INSTANCE", "{instance}"},
       {"WAITS FOR", [](const json::value& job) { return wait_of(job).empty() ? "" : job["err"]["code"].text; }}});
}

/// Prints each change of a job. With --until-done, ends when the named jobs have, or when no job is unfinished.
result<int> watch_jobs(context& c) {
  const bool until_done = c.given().has("until-done");
  const auto& named = c.given().arguments;
  std::set<std::string> unfinished{named.begin(), named.end()}, ended;
  bool failed = false;
  auto show = [&](const json::value& job) {
    const auto& id = job["id"].text;
    if (until_done && ended.contains(id))
      return;
    const auto wait = wait_of(job);
    c.print(job, fill("{id}  {state}  {step}", job) + (wait.empty() ? "" : "  " + wait));
    c.out() << std::flush;
    if (!is_final(job["state"].text))
      return void(unfinished.insert(id));
    unfinished.erase(id);
    if (until_done)
      ended.insert(id);
    failed = failed || job["state"].text != "done";
  };
  client beside{c.node()};
  auto check_named = [&]() -> status { // the stream omits a job that does not exist or has ended before it opens
    for (const auto& id : named) {
      WEIR_TRY(const auto job, beside.get(instance_path(c) + "/jobs/" + coded(id)));
      if (until_done && is_final(job["state"].text))
        show(job);
    }
    return {};
  };
  WEIR_CHECK(check_named());
  query q{{"from", c.given().get("from")}};
  for (const auto& id : named)
    q.emplace_back("job", id);
  bool done = until_done && !named.empty() && unfinished.empty(), first_batch = true;
  if (!done)
    WEIR_CHECK(c.node().watch(
        instance_path(c) + "/watch" + query_text(q), [&](const std::string& event, const std::string& data) {
          if (auto job = json::parse(data); job && event == "job")
            show(*job);
          if (event != "revision" || !until_done) // that event ends a batch
            return true;
          return (!std::exchange(first_batch, false) || check_named()) && !(done = unfinished.empty());
        }));
  if (until_done && !done)
    return fail(errc::unreachable, "The node closed the stream before the jobs had ended.");
  return until_done && failed ? 1 : 0;
}

} // namespace

result<int> show_job(context& c, const json::value& made) {
  const auto& id = made["job"].text;
  if (c.given().has("watch") && !id.empty())
    return follow_job(c, id);
  return c.print(made, id.empty() ? "stored, without a job" : id);
}

result<int> follow_job(context& c, const std::string& id) {
  auto path = instance_path(c) + "/jobs/" + coded(id);
  auto job = c.node().get(path);
  WEIR_CHECK(job);
  client beside{c.node()};
  job_log told{c};
  const query only{{"job", id}};
  const auto log = instance_path(c) + "/cids/" + coded((*job)["cid"].text) + "/log";
  auto ended =
      c.node().watch(log + "/watch" + query_text(only), [&](const std::string& event, const std::string& data) {
        if (auto line = json::parse(data); event == "log" && line)
          told.tell(*line);
        job = beside.get(path);
        return job && !is_final((*job)["state"].text);
      });
  if (job && is_final((*job)["state"].text)) {
    // A job is faster than the stream of its log: what had not come by its end is read now.
    auto rest = beside.each(log, only, [&](const json::value& line) {
      told.tell(line);
      return true;
    });
    if (!rest)
      c.note("The rest of the log could not be read: " + rest.error().message);
    return tell_end(c, *job);
  }
  return !job     ? job.error()
         : !ended ? ended.error()
                  : fail(errc::unreachable, "The node closed the stream before the job had ended.");
}

std::vector<command> ffs_job_commands() {
  return {
      api_command("ffs jobs", "ffs.jobs.list job", "--state in_progress", jobs, {all_instances_option}),
      api_command("ffs job JOB", "ffs.jobs.get", "JOB --watch",
                  [](context& c, const api_request& r) {
                    return c.given().has("watch") ? follow_job(c, c.argument(0)) : as_fields(c, r);
                  },
                  {follow_option}),
      api_command("ffs cancel JOB", "ffs.jobs.cancel", "JOB", as_line("{state}")),
      {"ffs watch [JOB…]",
       "Print the state changes of the given jobs, or of all.",
       "JOB --until-done",
       watch_jobs,
       {instance_option,
        {"from", "REV", "start after this revision"},
        {"until-done", "", "exit when the jobs have ended, with 1 if one failed or was cancelled"}}},
  };
}

} // namespace weir::cli
